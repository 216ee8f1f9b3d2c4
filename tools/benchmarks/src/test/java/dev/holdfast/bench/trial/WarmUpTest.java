package dev.holdfast.bench.trial;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class WarmUpTest {

    private final Queue<Long> compiling = new ArrayDeque<>(List.of(900L, 400L, 50L, 49L, 7L));

    @Test
    void endsWithTheFirstStepInWhichTheCompilerWasQuiet() throws Exception {
        WarmUp.untilCompiled(ofSeconds(20), ofSeconds(1), time -> compiling.remove());
        assertThat(compiling).containsExactly(7L);
    }

    @Test
    void endsInTimeThoughTheCompilerWorks() throws Exception {
        WarmUp.untilCompiled(ofMillis(2_500), ofSeconds(1), time -> compiling.remove());
        assertThat(compiling).containsExactly(50L, 49L, 7L);
    }

    @Test
    void endsByTheClockWhenAStepOverruns() throws Exception {
        WarmUp.untilCompiled(ofMillis(5), ofMillis(1), time -> {
            Thread.sleep(10);
            return compiling.remove();
        });
        assertThat(compiling).containsExactly(400L, 50L, 49L, 7L);
    }
}
