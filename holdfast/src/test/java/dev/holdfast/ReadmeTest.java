package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The README's code compiles, and the README agrees with the starter project and the manual. */
class ReadmeTest {

    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @TempDir
    Path classes;

    static Stream<String> pieces() throws IOException {
        return JAVA.matcher(readme())
                .results()
                .map(MatchResult::group)
                .map(block -> block.substring(8, block.length() - 3))
                // Needs Spring, so CodeBlocksTest compiles it.
                .filter(piece -> !piece.startsWith("@"));
    }

    @ParameterizedTest
    @MethodSource("pieces")
    void itsCodeCompiles(String piece) throws IOException {
        assertThat(errors(piece)).isEmpty();
    }

    @Test
    void itsFirstProgramIsThatOfTheStarter() throws IOException {
        Path starter = root().resolve("examples/starter");
        String program = Files.readString(starter.resolve("src/main/java/FirstLock.java"));
        assertThat(readme()).contains("```java\n" + program + "```");
        String readme = readme();
        int dependency = readme.indexOf("<dependency>");
        for (String line : readme.substring(dependency, readme.indexOf("```", dependency))
                .lines()
                .toList())
            assertThat(Files.readString(starter.resolve("pom.xml"))).contains(line.strip());
    }

    @Test
    void theGradleRecipeHasEveryDependencyOfTheStarter() throws IOException {
        List<String> dependencies = Pattern.compile(
                        "<groupId>(.*)</groupId>\\s*<artifactId>(.*)</artifactId>\\s*<version>(.*)</version>")
                .matcher(Files.readString(root().resolve("examples/starter/pom.xml")))
                .results()
                .skip(1) // the project itself
                .map(found -> found.group(1) + ":" + found.group(2) + ":" + found.group(3))
                .toList();
        assertThat(Files.readString(root().resolve("docs/reference/artifacts.md")))
                .contains(dependencies);
    }

    @Test
    void itsFaultsShowTheHarmToLocksThatTheSafetyPageShows() throws IOException {
        List<String> safety = Files.readAllLines(root().resolve("docs/contributing/measurements.md"));
        List<String> rows = readme().lines()
                .dropWhile(line -> !line.startsWith("| fault |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .toList();
        assertThat(rows).hasSizeGreaterThanOrEqualTo(5).allSatisfy(row -> {
            String fault = row.substring(0, row.indexOf(" | ") + 3);
            List<String> cells = List.of(safety.stream()
                    .filter(line -> line.startsWith(fault))
                    .findFirst()
                    .orElseThrow()
                    .split("\\|"));
            assertThat(row.replaceAll(" \\(ok with .*?\\)\\)", ""))
                    .isEqualTo(fault + toLocks(cells.get(2)) + " | " + toLocks(cells.get(cells.size() - 1)) + " |");
            if (row.contains("(ok with")) assertThat(toLocks(cells.get(3))).isEqualTo("ok");
        });
    }

    private static String toLocks(String harm) {
        List<String> found = Stream.of("second holder", "lost lease", "blocked lock")
                .filter(harm::contains)
                .toList();
        return found.isEmpty() ? "ok" : String.join(", ", found);
    }

    @Test
    void aPieceThatIsWrongWouldBeFound() throws IOException {
        assertThat(errors("class FirstLock { Object lock = dev.holdfast.Holdfast.inMemory().lock(42); }"))
                .singleElement()
                .asString()
                .contains("int cannot be converted");
    }

    @Test
    void eachPageOfTheFirstReadingEndsWithALinkToTheNext() throws IOException {
        Path page = root().resolve("README.md");
        List<String> path =
                List.of("start/getting-started.md", "start/concepts.md", "features/locks.md", "operate/production.md");
        for (String next : path) {
            Path target = root().resolve("docs").resolve(next);
            List<String> lines = Files.readAllLines(page);
            assertThat(lines.get(lines.size() - 1))
                    .startsWith("Next: ")
                    .contains("](" + page.getParent().relativize(target) + ")");
            page = target;
        }
    }

    private List<String> errors(String piece) throws IOException {
        try (ManualCompiler compiler = new ManualCompiler()) {
            return compiler.errors(classes, List.of(new ManualCompiler.Source("FirstLock", piece)));
        }
    }

    private static String readme() throws IOException {
        return Files.readString(root().resolve("README.md"));
    }

    private static Path root() {
        return Path.of("").toAbsolutePath().getParent();
    }
}
