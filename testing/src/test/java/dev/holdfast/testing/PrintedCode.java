package dev.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** Compiles the classes that a page of the manual prints. */
final class PrintedCode {

    private static final Pattern JAVA = Pattern.compile("^```java\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern TYPE = Pattern.compile("^class (\\w+)", Pattern.MULTILINE);

    private PrintedCode() {}

    /** The text of a page, by its path below {@code docs}. */
    static String page(String path) throws IOException {
        return Files.readString(Path.of("../docs", path));
    }

    /** Compiles these classes of the page into the directory. The caller closes the loader. */
    static URLClassLoader compile(String page, Path directory, String... types) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-d", directory.toString(), "-cp", System.getProperty("java.class.path"), "-proc:none"));
        for (MatchResult block : JAVA.matcher(page).results().toList()) {
            Matcher type = TYPE.matcher(block.group(1));
            if (type.find() && List.of(types).contains(type.group(1)))
                arguments.add(Files.writeString(directory.resolve(type.group(1) + ".java"), block.group(1))
                        .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .as("the compiler's exit code")
                .isZero();
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, PrintedCode.class.getClassLoader());
    }
}
