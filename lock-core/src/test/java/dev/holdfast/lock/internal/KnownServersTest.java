package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.KnownServers.History;
import dev.holdfast.lock.internal.KnownServers.Identity;
import dev.holdfast.lock.internal.KnownServers.Server;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownServersTest {

    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final VirtualTime time = new VirtualTime();
    private final KnownServers servers = new KnownServers(GracePolicy.explicit(PERIOD), time);

    @Test
    void aNewClientWaitsForThePeriodMinusTheUptimeAndAtAnotherServerForAllOfIt() {
        find("a");
        assertThat(waitAt("a")).hasSeconds(3);
        assertThat(servers.epoch()).isZero();
        find("b");
        assertThat(waitAt("b")).isEqualTo(PERIOD);
        assertThat(servers.epoch()).isOne();
    }

    @Test
    void theWaitBeginsOnlyWhenTheServerAcceptsWrites() {
        find("a");
        servers.found(identity("b"), Shard.NONE, false, servers.snapshot());
        time.advance(PERIOD);
        find("b");
        assertThat(waitAt("b")).isEqualTo(PERIOD);
        assertThat(servers.epoch()).isOne();
    }

    @Test
    void aLateReplyOfAReplacedServerChangesNothing() {
        find("a");
        Map<String, Server> old = servers.snapshot();
        find("c");
        assertThat(servers.found(identity("b"), Shard.NONE, true, old)).isFalse();
        assertThat(waitAt("c")).isEqualTo(PERIOD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerThatReturnsWithoutAReconnectShowsAShardingProxy(boolean reconnects) {
        find("a");
        find("b");
        time.advance(Duration.ofSeconds(2));
        if (reconnects) servers.reconnected();
        find("a");
        assertThat(servers.isEnabled()).isEqualTo(reconnects);
        assertThat(waitAt(reconnects ? "a" : "b")).isEqualTo(reconnects ? PERIOD : Duration.ZERO);
    }

    @Test
    void aProxyMayHideOneFailoverAfterAnother() {
        for (String id : List.of("a", "b", "c")) {
            time.advance(Duration.ofSeconds(2));
            find(id);
        }
        assertThat(waitAt("c")).isEqualTo(PERIOD);
        find("at once");
        assertThat(servers.isEnabled()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aNodeThatHasJoinedTheClusterStartsAWaitOnlyIfItMayJustHaveRestarted(int uptime) {
        find("a");
        servers.surveyed();
        servers.found(
                new Identity("b", "b", "node", History.NONE, Duration.ofSeconds(uptime), false),
                Shard.NONE,
                true,
                servers.snapshot());
        assertThat(waitAt("b")).isEqualTo(PERIOD.minusSeconds(uptime));
        assertThat(servers.epoch()).isZero();
    }

    private void find(String id) {
        servers.found(identity(id), Shard.NONE, true, servers.snapshot());
    }

    private static Identity identity(String id) {
        return new Identity(id, id, "", History.NONE, Duration.ofSeconds(2), false);
    }

    private Duration waitAt(String id) {
        return Duration.ofNanos(GraceWait.of(servers.refusal(id)).remaining());
    }
}
