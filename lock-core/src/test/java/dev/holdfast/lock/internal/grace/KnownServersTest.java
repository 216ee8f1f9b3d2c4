package dev.holdfast.lock.internal.grace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.grace.KnownServers.History;
import dev.holdfast.lock.internal.grace.KnownServers.Identity;
import dev.holdfast.lock.internal.grace.KnownServers.Server;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KnownServersTest {

    private static final Duration PERIOD = Duration.ofSeconds(5);

    private static final Duration PAUSE = GracePolicy.DEFAULT.period();
    private static final Duration LONG_AGO = Duration.ofHours(1);

    private final VirtualTime time = new VirtualTime();
    private KnownServers servers = new KnownServers(GracePolicy.explicit(PERIOD), time);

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

    @Test
    void aNewNodeWithTheSlotsOfANodeThatIsGoneIsItsRestart() {
        findNode("a", History.NONE, 0, 100, "a", "b");
        findNode("b", History.NONE, 100, 200, "a", "b");
        servers.surveyed();
        findNode("c", History.NONE, 100, 200, "a", "c");
        assertThat(waitAt("c")).isEqualTo(PERIOD);
        assertThat(waitAt("a")).isZero();
        assertThat(servers.epoch()).isOne();
        assertThat(servers.snapshot()).containsOnlyKeys("a", "c");
        assertThat(servers.serverOf(150).epoch()).isOne();
    }

    @Test
    void aNewNodeWithSlotsOfALiveNodeStartsNoWait() {
        findNode("a", History.NONE, 0, 200, "a");
        servers.surveyed();
        findNode("b", History.NONE, 100, 200, "a", "b");
        assertThat(waitAt("b")).isZero();
        assertThat(servers.epoch()).isZero();
    }

    @Test
    void scalingInAndThenOutStartsNoWait() {
        findNode("a", History.NONE, 0, 100, "a", "b");
        findNode("b", History.NONE, 100, 200, "a", "b");
        servers.surveyed();
        findNode("a", History.NONE, 0, 200, "a");
        assertThat(servers.snapshot()).containsOnlyKeys("a");
        findNode("c", History.NONE, 100, 200, "a", "c");
        assertThat(waitAt("c")).isZero();
        assertThat(servers.epoch()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, REPLICA, 5", "true, INHERITED, 5", "true, NONE, 0", "false, REPLICA, 0"})
    void aNewClientWaitsIfItsFirstContactHasFailedAndTheServerHasBeenAReplica(
            boolean hasFailed, History history, int seconds) {
        if (hasFailed) servers.surveyed();
        assertThat(servers.isSurveyed()).isFalse();
        find("a", history, LONG_AGO);
        assertThat(waitAt("a")).hasSeconds(seconds);
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "false, 0000000000", "true, ''", "true, 0000000000"})
    void aHiddenOrPlaceholderRunIdTurnsItOffWithOneLogLine(boolean isDefault, String runId) {
        if (isDefault) useDefault();
        try (Logs logs = Logs.of("dev.holdfast.lock")) {
            Identity hidden = new Identity("a", runId, "", History.NONE, Duration.ZERO, false);
            for (int i = 0; i < 2; i++)
                assertThat(servers.found(hidden, Shard.NONE, true, servers.snapshot()))
                        .isFalse();
            assertThat(servers.isEnabled()).isFalse();
            assertThat(waitAt("a")).isZero();
            assertThat(logs.messages()).singleElement().asString().contains("grace period is off", "run_id");
            assertThat(logs.warnings()).hasSize(isDefault ? 0 : 1);
        }
    }

    // ---- the default policy

    @ParameterizedTest
    @CsvSource({
        "REPLICA, 1, true",
        "REPLICA, 3600, true",
        "NONE, 1, false",
        "NONE, 3600, false",
        "INHERITED, 59, false",
        "INHERITED, 61, true"
    })
    void byDefaultOnlyAPromotionPausesAndAllowsReclaims(History history, int uptime, boolean isPromotion) {
        useDefault();
        find("a", History.NONE, LONG_AGO);
        time.advance(Duration.ofSeconds(60));
        find("b", history, Duration.ofSeconds(uptime));
        assertThat(waitAt("b")).isEqualTo(isPromotion ? PAUSE : Duration.ZERO);
        assertThat(servers.serverOf(0).epoch()).isEqualTo(isPromotion ? 1 : 0);
        assertThat(servers.isInDoubt()).isEqualTo(isPromotion);
        assertThat(GraceWait.pauseOf(servers.refusal("b"))).isNotNull();
    }

    @Test
    void byDefaultARestartAfterAPromotionAllowsNoReclaimAndEndsThePause() {
        useDefault();
        find("a", History.NONE, LONG_AGO);
        find("b", History.REPLICA, LONG_AGO);
        time.advance(Duration.ofSeconds(1));
        servers.reconnected();
        find("c", History.INHERITED, Duration.ZERO);
        assertThat(servers.serverOf(0).epoch()).isZero();
        assertThat(waitAt("c")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"NONE, false", "REPLICA, false", "REPLICA, true"})
    void byDefaultANewClientNeverWaits(History history, boolean hasFirstContactFailed) {
        useDefault();
        if (hasFirstContactFailed) servers.surveyed();
        find("a", history, Duration.ZERO);
        assertThat(waitAt("a")).isZero();
        assertThat(servers.epoch()).isZero();
    }

    @Test
    void byDefaultAFirstReplicaIsNoPromotion() {
        useDefault();
        find("a", History.NONE, LONG_AGO);
        servers.found(new Identity("new", "a", "", History.NONE, LONG_AGO, true), Shard.NONE, true, servers.snapshot());
        assertThat(waitAt("new")).isZero();
        assertThat(servers.serverOf(0).identity().hasReplicas()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"REPLICA, true", "NONE, false"})
    void byDefaultAnotherNodeOfAShardPausesItOnlyIfItHasBeenAReplica(History history, boolean isPromotion) {
        useDefault();
        findNode("a", History.NONE, 0, 100, "a", "b");
        findNode("b", History.NONE, 100, 200, "a", "b");
        findNode("c", history, 100, 200, "a", "c");
        assertThat(waitAt("c")).isEqualTo(isPromotion ? PAUSE : Duration.ZERO);
        assertThat(waitAt("a")).isZero();
        assertThat(servers.epoch()).isEqualTo(isPromotion ? 1 : 0);
    }

    @Test
    void aReconnectRaisesADoubtThatOnlyLaterProbesDispel() {
        useDefault();
        find("a", History.NONE, LONG_AGO);
        assertThat(servers.isInDoubt()).isFalse();
        Runnable earlier = servers.beginProbes();
        servers.reconnected();
        Runnable later = servers.beginProbes();
        earlier.run();
        assertThat(servers.isInDoubt()).isTrue();
        later.run();
        assertThat(servers.isInDoubt()).isFalse();
        earlier.run();
        assertThat(servers.isInDoubt()).isFalse();
    }

    @Test
    void aDoubtLastsUntilThePauseIsOver() {
        useDefault();
        find("a", History.NONE, LONG_AGO);
        find("b", History.REPLICA, LONG_AGO);
        time.advance(PAUSE.minusMillis(1));
        servers.beginProbes().run();
        assertThat(servers.isInDoubt()).isTrue();
        time.advance(Duration.ofMillis(1));
        servers.beginProbes().run();
        assertThat(servers.isInDoubt()).isFalse();
    }

    @Test
    void aServerThatHasAcceptedNoWriteOutlastsTheDoubtAndItsPauseRaisesAnother() {
        useDefault();
        find("a", History.NONE, LONG_AGO);
        Identity promoted = new Identity("b", "b", "", History.REPLICA, LONG_AGO, true);
        servers.found(promoted, Shard.NONE, false, servers.snapshot());
        time.advance(LONG_AGO);
        servers.beginProbes().run();
        assertThat(servers.isInDoubt()).isFalse();
        assertThat(servers.unservedSlots().cardinality()).isEqualTo(16_384);

        servers.found(promoted, Shard.NONE, true, servers.snapshot());
        servers.beginProbes().run();
        assertThat(servers.unservedSlots().isEmpty()).isTrue();
        assertThat(servers.isInDoubt()).isTrue();
        assertThat(waitAt("b")).isEqualTo(PAUSE);
    }

    @Test
    void byDefaultARestartedServerThatRefusesWritesStartsNoPauseLater() {
        useDefault();
        find("a", History.NONE, LONG_AGO);
        servers.found(identity("b"), Shard.NONE, false, servers.snapshot());
        assertThat(servers.unservedSlots().isEmpty()).isTrue();
        find("b");
        assertThat(waitAt("b")).isZero();
    }

    @Test
    void anExplicitPeriodIsAlwaysInDoubtAndItsWaitIsNoPause() {
        find("a", History.NONE, LONG_AGO);
        servers.beginProbes().run();
        assertThat(servers.isInDoubt()).isTrue();
        assertThat(GraceWait.pauseOf(servers.refusal("a"))).isNull();
    }

    private void useDefault() {
        servers = new KnownServers(GracePolicy.DEFAULT, time);
    }

    private void find(String id, History history, Duration uptime) {
        servers.found(new Identity(id, id, "", history, uptime, true), Shard.NONE, true, servers.snapshot());
    }

    private void findNode(String node, History history, int fromSlot, int toSlot, String... liveNodes) {
        BitSet slots = new BitSet();
        slots.set(fromSlot, toSlot);
        servers.found(
                new Identity(node, "run of " + node, node, history, LONG_AGO, true),
                new Shard(slots, Set.of(liveNodes)),
                true,
                servers.snapshot());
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
