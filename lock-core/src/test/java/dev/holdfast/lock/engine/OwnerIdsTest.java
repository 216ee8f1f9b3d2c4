package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.spi.Mode;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnerIdsTest {

    private final VirtualTime time = new VirtualTime();
    private final OwnerIds original = new OwnerIds("client", time, () -> 1L << 40);
    private final OwnerIds clone = new OwnerIds("client", time, () -> 1L << 50);

    @Test
    void noIdIsIssuedTwice() {
        OwnerId first = next(original);
        assertThat(List.of(first, original.successorOf(first, first.claim()), next(original)))
                .doesNotHaveDuplicates();
    }

    @Test
    void clonesDrawDifferentIdsAfterAnIdlePeriod() {
        assertThat(next(original)).isEqualTo(next(clone));
        time.advance(Duration.ofSeconds(5));
        assertThat(next(original)).isNotEqualTo(next(clone));
    }

    private static OwnerId next(OwnerIds owners) {
        return owners.next("name", Mode.LOCK, LeaseOptions.defaults());
    }
}
