package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.AskedAt;
import dev.holdfast.lock.spi.OwnerId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AcquireCommandTest extends PartFixture {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStaleIdIsReleasedFirstAndTheRequestFollowsUnlessItWasAbandoned(boolean isAbandoned) {
        OwnerId stale = newOwner();
        OwnerId owner = newOwner();
        acquire(stale);
        new AcquireCommand(
                        NAME, owner, List.of(stale), null, LEASE, false, time.nanos(), false, null, AskedAt.now(time))
                .send(services, () -> isAbandoned, (reply, failure) -> {});
        assertThat(holds(stale)).isFalse();
        assertThat(holds(owner)).isEqualTo(!isAbandoned);
    }
}
