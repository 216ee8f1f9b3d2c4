package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.micrometer.CounterMeters;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.lock.micrometer.LockObservations;
import dev.holdfast.lock.micrometer.MeterDefinition;
import dev.holdfast.lock.micrometer.MeterOptions;
import dev.holdfast.lock.micrometer.MeterTag;
import dev.holdfast.lock.micrometer.NameTagger;
import dev.holdfast.lock.redis.RedisFenceGate;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.redis.micrometer.MeteredTransport;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The page says what the code does. */
class MetricsPageTest {

    private static final Path PAGE = Path.of("..", "docs", "operate", "monitoring.md");

    @Test
    void theTablesAreAsWrittenFromTheCode() throws IOException {
        String regenerated = MetricsPage.regenerate(Files.readString(PAGE));
        if (Boolean.getBoolean("holdfast.metrics.write")) Files.writeString(PAGE, regenerated);
        assertThat(Files.readString(PAGE))
                .as("regenerate the tables with -Dholdfast.metrics.write=true")
                .isEqualTo(regenerated);
    }

    @Test
    void theTextNamesTheKindsAndTheLimitOfGroups() throws IOException {
        assertThat(Files.readString(PAGE))
                .contains("is one of " + MeterTag.of("kind", Kind.values()).values() + ".")
                .contains("Beyond " + MeterOptions.DEFAULT_MOST_GROUPS + " groups")
                .contains("reported as `" + NameTagger.OTHER + "`");
    }

    /** What the page shows; that it compiles is all that is asked of it. */
    @SuppressWarnings("unused")
    private static void example(MeterRegistry registry, ObservationRegistry observations, DistributedLock lock) {
        LockMeters meters = LockMeters.on(registry);
        Holdfast holdfast = Holdfast.builder("redis://localhost")
                .listener(meters) // locks, semaphores, read/write locks
                .listener(CounterMeters.on(registry))
                .transport(transport -> MeteredTransport.around(transport, registry))
                .tracer(LockObservations.on(observations)) // spans, if wanted
                .connect();
        LeaderElection.Builder election = LeaderElection.builder(lock).listener(meters.election(lock.name()));
        RedisFenceGate gate = RedisFenceGate.over(holdfast.transport()).telling(meters.fence("redis"));
    }

    @Test
    void thePagesExampleCompiles() throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf("```java") + 7;
        String shown = page.substring(start, page.indexOf("```", start)).replaceAll("(?m)^import .*", "");
        String compiled = Files.readString(Path.of("src/test/java/dev/holdfast/MetricsPageTest.java"));
        assertThat(compiled.replaceAll("\\s+", "")).contains(shown.replaceAll("\\s+", ""));
    }

    @Test
    void namesAndTagsAreAsMicrometerWantsThem() {
        assertThat(MetricsPage.definitions())
                .extracting(MeterDefinition::name)
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("holdfast(\\.[a-z]+){2,3}"))
                .noneMatch(name -> name.endsWith("seconds") || name.endsWith("total"));
        assertThat(MetricsPage.definitions())
                .flatExtracting(MeterDefinition::tags)
                .extracting(MeterTag::key)
                .allMatch(key -> key.matches("[a-z]+"));
        assertThat(MetricsPage.definitions())
                .extracting(MeterDefinition::meaning)
                .allMatch(meaning -> !meaning.contains("|") && !meaning.endsWith("."));
    }
}
