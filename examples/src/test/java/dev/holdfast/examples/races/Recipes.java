package dev.holdfast.examples.races;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads blocks of Java from the manual, and runs them as printed. */
final class Recipes {

    static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*");

    @SuppressWarnings("InlineFormatString") // The template is too long to read inside a method.
    private static final String APPLICATION = """
            %s
            import dev.holdfast.Holdfast;
            import java.sql.*;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.concurrent.atomic.*;
            public class Application {
                public static List<Object> run(Holdfast holdfast, dev.holdfast.rig.LocalRedis redis) throws Exception {
                    List<Object> seen = new CopyOnWriteArrayList<>();
            %s
                    return seen;
                }
            }
            """;

    private Recipes() {}

    /** Returns the text of a page, whose path is relative to {@code docs}. */
    static String page(String path) throws IOException {
        return Files.readString(Path.of("../docs", path));
    }

    static List<String> blocks(String... pages) throws IOException {
        List<String> blocks = new ArrayList<>();
        for (String path : pages) JAVA.matcher(page(path)).results().forEach(block -> blocks.add(block.group(1)));
        return blocks;
    }

    /** Returns the only block of these pages that contains the text. */
    static String block(String containing, String... pages) throws IOException {
        List<String> found = blocks(pages).stream()
                .filter(block -> block.contains(containing))
                .toList();
        assertThat(found).as(containing).hasSize(1);
        return found.get(0);
    }

    static String withoutImports(String code) {
        return IMPORT.matcher(code).replaceAll("");
    }

    /**
     * Runs code as the body of a method, so a recipe's class becomes a local class. The code has the variables {@code
     * holdfast} and {@code redis}, and reports to the list {@code seen}, which is returned.
     */
    static List<Object> run(Path directory, Holdfast holdfast, LocalRedis redis, String code) throws Exception {
        Path classes = Files.createTempDirectory(directory, "recipe");
        String imports = IMPORT.matcher(code).results().map(MatchResult::group).collect(Collectors.joining("\n"));
        try (URLClassLoader loader =
                ManualCompiler.load(classes, "Application", APPLICATION.formatted(imports, withoutImports(code)))) {
            return List.copyOf((List<?>) loader.loadClass("Application")
                    .getMethod("run", Holdfast.class, LocalRedis.class)
                    .invoke(null, holdfast, redis));
        }
    }
}
