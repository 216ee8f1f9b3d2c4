package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.holdfast.rig.LocalRedis;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls in {@code docs/reference/migration.md} are those of the classes beside this one, which compile and run. */
@Timeout(60)
@Tag("long")
final class MigrationPageTest {

    private static final Path PAGE = Path.of("../../docs/reference/migration.md");
    private static final Path SOURCES = Path.of("src/test/java");

    /** What a method does by the other library, and what by this one; the rest of it tidies up. */
    private static final Pattern PAIR = Pattern.compile(
            "^ {8}// from\n(.*?)^ {8}// to\n(.*?)(?=^ {8}// (?:from|end)|^ {4}})", Pattern.MULTILINE | Pattern.DOTALL);

    private static final Pattern ROW = Pattern.compile("^\\| `(.*?)` \\| (?:`(.*?)`|-) \\|", Pattern.MULTILINE);

    private static final Map<Class<?>, String> SECTIONS = Map.of(
            FromCommands.class, "From SET NX and INCR",
            FromRedisson.class, "From Redisson",
            FromSpringIntegration.class, "From Spring Integration",
            FromShedLock.class, "From ShedLock",
            FromBucket4j.class, "From Bucket4j",
            FromHazelcast.class, "From Hazelcast");

    private static LocalRedis server;

    private record Pair(String from, String to) {}

    @BeforeAll
    static void start() throws IOException {
        server = LocalRedis.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                FromCommands.class,
                FromRedisson.class,
                FromSpringIntegration.class,
                FromShedLock.class,
                FromBucket4j.class,
                FromHazelcast.class
            })
    void thePageHasTheCodeThatCompiles(Class<?> library) throws IOException {
        String code = Files.readString(SOURCES.resolve(library.getName().replace('.', '/') + ".java"));
        List<Pair> compiled = PAIR.matcher(code)
                .results()
                .map(pair -> new Pair(inOneLine(pair.group(1)), inOneLine(pair.group(2))))
                .toList();
        String section = Stream.of(Files.readString(PAGE).split("\n## "))
                .filter(part -> part.startsWith(SECTIONS.get(library)))
                .findFirst()
                .orElseThrow();
        List<Pair> shown = ROW.matcher(section)
                .results()
                .map(row -> new Pair(row.group(1), row.group(2) == null ? "" : row.group(2)))
                .toList();
        assertThat(shown).isNotEmpty().isEqualTo(compiled);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                FromCommands.class,
                FromRedisson.class,
                FromSpringIntegration.class,
                FromShedLock.class,
                FromBucket4j.class,
                FromHazelcast.class
            })
    void eachPairRunsOnTwoInstancesAndAcrossARestart(Class<? extends Application> library) throws Exception {
        server.command("FLUSHALL");
        try (Application both = library.getDeclaredConstructor(String.class).newInstance(server.uri())) {
            List<Method> pairs = Arrays.stream(library.getDeclaredMethods())
                    .filter(method -> method.getName().matches("[a-z]\\d\\w+"))
                    .sorted(Comparator.comparing(Method::getName))
                    .toList();
            assertThat(pairs).isNotEmpty();
            for (Application.Round round : Application.Round.values()) {
                both.begin(round);
                for (Method pair : pairs)
                    assertThatCode(() -> pair.invoke(both))
                            .as(pair.getName() + ", " + round)
                            .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void thePageShowsHowToHoldBothLocksAsItIsTested() throws IOException {
        String block = Files.readString(PAGE).split("```(java)?")[1].replaceAll("(?m)^import .*", "");
        Path test = SOURCES.resolve(RollingUpgradeTest.class.getName().replace('.', '/') + ".java");
        assertThat(inOneLine(Files.readString(test))).contains(inOneLine(block));
    }

    private static String inOneLine(String code) {
        return code.strip().replaceAll("\\s+", " ").replace(" .", ".");
    }
}
