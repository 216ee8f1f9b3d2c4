package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four JVMs at full speed, for minutes: {@code mvn -pl counters test -Dtest=RedisFleetTest -Dholdfast.fleet=true}. It prints what
 * it measured.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "holdfast.fleet", matches = "true")
class RedisFleetTest {

    private static final int JVMS = 4;
    private static final Duration LONGEST = Duration.ofMinutes(30);

    private final RedisServer server = RedisServer.shared();
    private final List<ChildJvm> jvms = new ArrayList<>();

    @AfterEach
    void kill() {
        jvms.forEach(ChildJvm::kill);
    }

    /** Starts one JVM and waits until it is ready, because several that start at once are slow. */
    private void start(String... args) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(server.uri()));
        arguments.addAll(List.of(args));
        ChildJvm jvm =
                ChildJvm.start(null, List.of("-XX:+UseSerialGC"), FleetProgram.class, arguments.toArray(String[]::new));
        jvms.add(jvm);
        jvm.await("ready", LONGEST);
    }

    /** Starts all JVMs' work at once, and returns the result of each. */
    private List<Long> race() throws IOException {
        for (ChildJvm jvm : jvms) jvm.send("");
        List<Long> took = new ArrayList<>();
        for (ChildJvm jvm : jvms) took.add(Long.parseLong(jvm.await("took", LONGEST)));
        return took;
    }

    private record Run(long first, long end) {}

    @Test
    @DisplayName("4 JVMs take 10 million ids each, and none twice")
    void idsOfFourJvmsAreUnique(@TempDir Path folder) throws Exception {
        int each = 10_000_000;
        for (int i = 0; i < JVMS; i++)
            start("ids", Integer.toString(each), folder.resolve("ids" + i).toString());
        List<Long> millis = race();
        List<Run> runs = new ArrayList<>();
        for (int i = 0; i < JVMS; i++) {
            assertThat(jvms.get(i).waitFor(LONGEST.toMillis())).isTrue();
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(folder.resolve("ids" + i)));
            while (bytes.hasRemaining()) runs.add(new Run(bytes.getLong(), bytes.getLong()));
        }
        runs.sort(Comparator.comparingLong(Run::first));
        assertThat(runs.get(0).first).isPositive();
        long sum = 0;
        for (int i = 0; i < runs.size(); i++) {
            sum += runs.get(i).end - runs.get(i).first;
            if (i > 0) assertThat(runs.get(i).first).isGreaterThanOrEqualTo(runs.get(i - 1).end);
        }
        assertThat(sum).isEqualTo((long) JVMS * each);
        System.out.println("4 JVMs took " + sum + " ids in " + runs.size() + " runs, none twice, in ms: " + millis);
    }

    @Test
    @DisplayName("4 JVMs that never rest for 10 s get no more than the burst and the refill")
    void fourJvmsStayWithinTheLimit() throws IOException {
        long perSecond = 500;
        long burst = 500;
        for (int i = 0; i < JVMS; i++) start("rate", Long.toString(perSecond), Long.toString(burst), "10000");
        long before = micros();
        List<Long> admitted = race();
        double seconds = (micros() - before) / 1e6;
        long sum = admitted.stream().mapToLong(Long::longValue).sum();
        double atMost = burst + perSecond * seconds;
        System.out.printf("4 JVMs got %d (%s) in %.3f s; at most %.0f%n", sum, admitted, seconds, atMost);
        assertThat((double) sum).isPositive().isLessThanOrEqualTo(atMost);
    }

    private long micros() {
        String[] time = server.command("TIME").split("\\s+");
        return Long.parseLong(time[0]) * 1_000_000 + Long.parseLong(time[1]);
    }
}
