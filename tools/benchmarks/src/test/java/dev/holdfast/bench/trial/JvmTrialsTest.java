package dev.holdfast.bench.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.LocalRedis;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("demo")
final class JvmTrialsTest {

    @Test
    @DisplayName("others get the lock while the process that is next is stopped, or at the latest when it continues")
    void nextProcessIsStopped() throws Exception {
        try (LocalRedis server = LocalRedis.start();
                Meter meter = new Meter(server.uri());
                JvmPool jvms = new JvmPool();
                TrialContext context = new TrialContext(server.uri(), meter, jvms)) {
            Sample sample = JvmTrials.pausedWaiter(Subject.HOLDFAST, context).run(Duration.ofMillis(500));
            assertThat(sample.get(Metric.LONGEST_WAIT)).isPositive();
        }
    }

    @Test
    void theThreadsOfANewJvmHoldLocksOfTheirOwn() throws Exception {
        try (LocalRedis server = LocalRedis.start();
                Meter meter = new Meter(server.uri());
                JvmPool jvms = new JvmPool();
                TrialContext context = new TrialContext(server.uri(), meter, jvms)) {
            Sample sample = JvmTrials.firstSeconds(Subject.HOLDFAST, context).run(Duration.ofMillis(300));
            assertThat(sample.get(Metric.THROUGHPUT)).isPositive();
            assertThat(server.command("KEYS", "*-15}:fence")).contains(context.prefix());
        }
    }

    @Test
    @DisplayName("two JVMs hand a lock to and fro")
    void jvmsMeet() throws Exception {
        try (LocalRedis server = LocalRedis.start();
                Meter meter = new Meter(server.uri());
                JvmPool jvms = new JvmPool();
                TrialContext context = new TrialContext(server.uri(), meter, jvms)) {
            Sample sample = JvmTrials.contention(2, 2, 0)
                    .open(Subject.HOLDFAST, context)
                    .run(Duration.ofMillis(500));
            assertThat(sample.get(Metric.THROUGHPUT)).isPositive();
            assertThat(sample.get(Metric.HANDOVER)).isPositive();
            assertThat(sample.get(Metric.CLIENT_CPU)).isPositive();
        }
    }

    @Test
    void sharedJvmsUseTheServerOfTheLatestWork() throws Exception {
        try (LocalRedis first = LocalRedis.start();
                LocalRedis second = LocalRedis.start();
                JvmPool jvms = new JvmPool()) {
            Set<ChildJvm> used = new HashSet<>();
            for (LocalRedis server : List.of(first, second, first)) {
                try (Meter meter = new Meter(server.uri());
                        TrialContext context = new TrialContext(server.uri(), meter, jvms)) {
                    Sample sample = JvmTrials.contention(2, 1, 0)
                            .open(Subject.REDISSON_FAIR, context)
                            .run(Duration.ofMillis(300));
                    assertThat(sample.calls()).as("the queue of the fair lock").containsKey("lindex");
                    used.addAll(context.connectJvms(Subject.REDISSON_FAIR, 2));
                }
            }
            assertThat(used).hasSize(2);
        }
    }
}
