package dev.holdfast.counter.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.Codec;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.id.IdOptions;
import dev.holdfast.counter.id.IdSequence;
import dev.holdfast.counter.idempotency.IdempotencyGuard;
import dev.holdfast.counter.sequence.Sequencer;
import dev.holdfast.counter.version.VersionedValue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Numbers are as large as in Redis, so that code which cannot hold them fails in a test too. */
class InMemoryScaleTest {

    private static final long MICROS_OF_2026 = 1_767_225_600_000_000L;

    @AutoClose
    private final InMemoryCounterStore store = new InMemoryCounterStore();

    @AutoClose
    private final Counters counters = Counters.on(store);

    @Test
    void defaultIdsDoNotFitIntoAJsonNumber() {
        assertThat(IdSequence.on(counters, "orders", IdOptions.defaults()).next())
                .isGreaterThan(1L << 53);
    }

    @Test
    void plainIdsStartAtOne() {
        assertThat(IdSequence.on(counters, "orders", IdOptions.plain()).next()).isOne();
    }

    @Test
    void versionsAndTokensAreAboveTheClockInMicroseconds() throws Exception {
        assertThat(VersionedValue.on(counters, "profile", Codec.text())
                        .update(old -> "new")
                        .version())
                .isGreaterThan(MICROS_OF_2026);
        assertThat(Long.parseLong(IdempotencyGuard.on(counters, Codec.text()).onceFenced("pay", Long::toString)))
                .isGreaterThan(MICROS_OF_2026);
        AtomicLong token = new AtomicLong();
        try (Sequencer<String> stream =
                Sequencer.on(counters, "ledger", Codec.text(), next -> token.set(next.token()))) {
            stream.offer(1, "event");
        }
        assertThat(token).hasValueGreaterThan(MICROS_OF_2026);
    }
}
