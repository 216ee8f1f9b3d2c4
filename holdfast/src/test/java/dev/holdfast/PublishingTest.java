package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What applications get besides classes: the list of versions, and the metadata for native images. */
class PublishingTest {

    private static final Path TOP = Path.of("").toAbsolutePath().getParent();
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
    private static final Pattern ARTIFACT =
            Pattern.compile("<groupId>dev\\.holdfast</groupId>\\s*<artifactId>([^<]+)</artifactId>");
    private static final Pattern OWN_ARTIFACT = Pattern.compile("</parent>\\s*<artifactId>([^<]+)</artifactId>");
    private static final Pattern VERSION =
            Pattern.compile("<artifactId>holdfast[^<]*</artifactId>\\s*<version>([^<]+)<");
    private static final Pattern GLOB = Pattern.compile("\"glob\": \"([^\"]+)\"");

    @Test
    void theBomNamesEveryPublishedArtifact() throws IOException {
        Set<String> published = new TreeSet<>();
        for (String module : found(MODULE, TOP.resolve("pom.xml"))) {
            Path pom = TOP.resolve(module).resolve("pom.xml");
            if (!module.equals("bom") && !Files.readString(pom).contains("<maven.deploy.skip>true<"))
                published.addAll(found(OWN_ARTIFACT, pom));
        }
        List<String> named = found(ARTIFACT, TOP.resolve("bom/pom.xml"));
        assertThat(named.subList(1, named.size())).as("after the parent").containsExactlyElementsOf(published);
    }

    /** A clone installs only the root POM's version. Once there are downloads, these files name the last release instead. */
    @ParameterizedTest
    @ValueSource(strings = {"README.md", "examples/starter/pom.xml"})
    void usersWhoInstallFromACloneDependOnItsVersion(String file) throws IOException {
        assumeThat(Files.readString(TOP.resolve("README.md"))).containsIgnoringWhitespaces("from a clone");
        assertThat(found(VERSION, TOP.resolve(file)))
                .containsOnly(found(VERSION, TOP.resolve("pom.xml")).get(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis-transport", "lock-redis", "counters"})
    void nativeImagesContainEveryScript(String module) throws IOException {
        Path resources = TOP.resolve(module).resolve("src/main/resources");
        List<String> globs = found(
                GLOB,
                resources.resolve(
                        "META-INF/native-image/dev.holdfast/holdfast-" + module + "/reachability-metadata.json"));
        try (Stream<Path> files = Files.walk(resources)) {
            assertThat(files.filter(file -> file.toString().endsWith(".lua")).map(resources::relativize))
                    .isNotEmpty()
                    .allMatch(script -> globs.stream()
                            .anyMatch(glob -> FileSystems.getDefault()
                                    .getPathMatcher("glob:" + glob)
                                    .matches(script)));
        }
    }

    private static List<String> found(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map((MatchResult match) -> match.group(1))
                .toList();
    }
}
