package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class TokenMemoryWarningTest {

    private static final Duration DEFAULT = Locks.MAX_TOKEN_MEMORY;

    private static List<String> warnings(
            Duration tokenMemory, int calls, int perSecond, BiFunction<Locks, Integer, Lease> call) {
        VirtualTime time = new VirtualTime();
        try (Logs logs = Logs.of(TokenMemoryWarning.class.getName());
                Locks locks = Locks.builder(new InMemoryLeaseStore(time))
                        .time(time)
                        .tokenMemory(tokenMemory)
                        .build()) {
            for (int i = 1; i <= calls; i++) {
                call.apply(locks, i).close();
                if (i % perSecond == 0) time.advance(Duration.ofSeconds(1));
            }
            return logs.warnings();
        }
    }

    private static Lease order(Locks locks, int id) {
        return locks.lock("order:" + id).tryAcquire().orElseThrow();
    }

    @Test
    void sixOrdersASecondAreReportedOnceWithTheirMemory() {
        assertThat(warnings(DEFAULT, 35_000, 6, TokenMemoryWarningTest::order))
                .singleElement()
                .asString()
                .contains("tokenMemory")
                .containsPattern("about 1[45]\\d MB");
    }

    @Test
    void namesThatRepeatOrComeSlowlyAreNotReported() {
        assertThat(warnings(DEFAULT, 20_000, 100, (locks, i) -> order(locks, i % 9_000)))
                .isEmpty();
        assertThat(warnings(DEFAULT, 20_000, 2, TokenMemoryWarningTest::order)).isEmpty();
    }

    @Test
    void aShorterTokenMemoryAndPlainLocksAreNotReported() {
        assertThat(warnings(Duration.ofHours(1), 12_000, 100, TokenMemoryWarningTest::order))
                .isEmpty();
        assertThat(warnings(
                        DEFAULT,
                        12_000,
                        100,
                        (locks, i) -> locks.plainLock("order:" + i).tryAcquire().orElseThrow()))
                .isEmpty();
    }
}
