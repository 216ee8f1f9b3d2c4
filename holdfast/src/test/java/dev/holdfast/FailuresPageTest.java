package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code docs/reference/configuration.md} has every exception that applications can meet, and none that does not exist. */
class FailuresPageTest {

    private static final Path TOP = Path.of("").toAbsolutePath().getParent();

    /** A type in a list of exported API. The starter has its own pages, and only a transport meets those of the driver. */
    private static final Pattern EXPORTED =
            Pattern.compile("class (?!dev\\.holdfast\\.(?:spring|redis))[\\w.]*\\.(\\w+Exception) extends ");

    private static final Pattern NAMED = Pattern.compile("`(\\w+Exception)\\b");

    @Test
    void hasEveryExceptionOfTheLibrary() throws IOException {
        assertThat(exported()).hasSizeGreaterThan(15);
        assertThat(named()).containsAll(exported());
    }

    @Test
    void namesNoExceptionThatDoesNotExist() throws IOException {
        Set<String> others = named();
        others.removeAll(exported());
        assertThat(others).allSatisfy(name -> Class.forName("java.lang." + name));
    }

    private static Set<String> named() throws IOException {
        return matches(NAMED, Files.readString(TOP.resolve("docs/reference/configuration.md")));
    }

    private static Set<String> exported() throws IOException {
        Set<String> names = new TreeSet<>();
        try (Stream<Path> modules = Files.list(TOP)) {
            for (Path list : modules.map(module -> module.resolve("src/test/api/exported.txt"))
                    .filter(Files::exists)
                    .toList()) names.addAll(matches(EXPORTED, Files.readString(list)));
        }
        return names;
    }

    private static Set<String> matches(Pattern pattern, String text) {
        Set<String> names = new TreeSet<>();
        pattern.matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .forEach(names::add);
        return names;
    }
}
