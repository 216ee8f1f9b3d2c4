package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.contract.LockFixture;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The fixtures on Redis notice the violations that the contracts look for. */
class FixturesTest {

    static Stream<LockFixture> fixtures() {
        return Stream.of(new RedisFixture(), new ReplicatedFixture(Duration.ofSeconds(3)));
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    @Timeout(30)
    void duringFailsAtTheFirstViolation(LockFixture fixture) {
        AtomicInteger checks = new AtomicInteger();
        assertThatThrownBy(() -> fixture.during(Duration.ofHours(1), "held", () -> checks.incrementAndGet() != 3))
                .isInstanceOf(AssertionError.class)
                .hasMessage("no longer: held");
        assertThat(checks).hasValue(3);
    }
}
