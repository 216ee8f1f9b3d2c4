package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class GracePeriodOffTest {

    @Test
    void aPeriodOfZeroIsAccepted() {
        try (Holdfast holdfast = Holdfast.builder(RedisServer.shared().uri())
                .gracePeriod(Duration.ZERO)
                .connect()) {
            assertThat(holdfast.lock("free").tryAcquire()).isPresent();
        }
    }
}
