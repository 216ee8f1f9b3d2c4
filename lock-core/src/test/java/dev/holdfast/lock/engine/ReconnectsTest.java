package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.LockLease;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReconnectsTest extends PartFixture {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaseSurvivesASuspensionAndAReconnectOnlyWithAHeartbeatBetweenThem(boolean hasHeartbeat) {
        Reconnects reconnects = new Reconnects(time);
        reconnects.watch(services, EngineAccess.client(locks).resources());
        LockLease lease = locks.lock(NAME).tryAcquire().orElseThrow();
        time.jumpWall(Duration.ofSeconds(5));
        if (hasHeartbeat) reconnects.heartbeat();
        reconnects.reconnected();
        assertThat(lease.isHeld()).isEqualTo(hasHeartbeat);
    }
}
