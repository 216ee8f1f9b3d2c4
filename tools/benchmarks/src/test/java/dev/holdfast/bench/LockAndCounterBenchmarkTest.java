package dev.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.LocalRedis;
import java.util.Collection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

@Tag("long")
final class LockAndCounterBenchmarkTest {

    @AfterEach
    void noServerIsGiven() {
        System.clearProperty("bench.redis");
    }

    @Test
    @DisplayName("JMH runs locks and counters, separate and shared")
    void usesRun() throws Exception {
        try (LocalRedis server = LocalRedis.start()) {
            System.setProperty("bench.redis", server.uri());
            Collection<RunResult> results = run("HOLDFAST");
            assertThat(results)
                    .hasSize(4)
                    .allSatisfy(result ->
                            assertThat(result.getPrimaryResult().getScore()).isPositive());
        }
    }

    private static Collection<RunResult> run(String subject) throws RunnerException {
        Options options = new OptionsBuilder()
                .include("dev.holdfast.bench")
                .param("subject", subject)
                .forks(0)
                .warmupIterations(0)
                .measurementIterations(1)
                .measurementTime(TimeValue.milliseconds(50))
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT)
                .build();
        return new Runner(options).run();
    }
}
