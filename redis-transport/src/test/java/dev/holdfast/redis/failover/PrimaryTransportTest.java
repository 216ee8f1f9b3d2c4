package dev.holdfast.redis.failover;

import static dev.holdfast.redis.testing.Stages.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.spi.Copies;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.failover.FakeSentinelGroup.Client;
import dev.holdfast.redis.failover.FakeSentinelGroup.Execution;
import dev.holdfast.redis.failover.FakeSentinelGroup.Server;
import dev.holdfast.redis.micrometer.MeteredTransport;
import dev.holdfast.redis.testing.FakeNetwork.Link;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules behind Sentinels, in virtual time. The poll intervals have a random part, and no assertion depends on it. */
@Tag("long")
class PrimaryTransportTest {

    private final FakeSentinelGroup group = new FakeSentinelGroup();
    private final Client client = group.client();

    /** What happens to one client's view of the Sentinels when the primary is switched. */
    enum Hindrance {
        NONE(client -> {}),
        SLOW_SENTINELS(client -> client.toSentinels.forEach(link -> link.roundTrip(Duration.ofMillis(900)))),
        SLOW_LEADER(client -> client.toSentinels.get(0).roundTrip(Duration.ofMillis(900))),
        TWO_SILENT_SENTINELS(client -> client.toSentinels.subList(1, 3).forEach(Link::blackhole));

        @SuppressWarnings("ImmutableEnumChecker") // a function without state
        private final Consumer<Client> begin;

        Hindrance(Consumer<Client> begin) {
            this.begin = begin;
        }
    }

    @Test
    void aRefusedPasswordIsNamedWhileItKeepsTheClientFromThePrimary() {
        group.sentinels.forEach(sentinel -> sentinel.refusesPassword = true);
        group.old.isReadOnly = true;
        var _ = client.grant();
        group.advance(2000);
        assertThat(failure(client.grant()))
                .hasMessageStartingWith("cannot reach the primary: a Sentinel refused the password");

        group.sentinels.forEach(sentinel -> sentinel.refusesPassword = false);
        group.old.isReadOnly = false;
        group.advance(2000);
        client.toNext.roundTrip(Duration.ofMillis(1500));
        group.promote(0, 1, 2);
        group.advance(1000);
        assertThat(failure(client.grant())).hasMessage("there is no primary at the moment");
    }

    /** Only the Sentinel that led the switch-over knows of it, and the old primary goes on taking writes. */
    @ParameterizedTest
    @EnumSource
    void theOldAndTheNewPrimaryNeverBothServe(Hindrance hindrance) {
        for (int phase = 0; phase < 1200; phase += 40) {
            FakeSentinelGroup group = new FakeSentinelGroup();
            List<Client> clients = List.of(group.client(), group.client());
            hindrance.begin.accept(clients.get(1));
            keepBusy(group, clients, phase);
            group.promote(0);
            keepBusy(group, clients, 3000);
            assertThat(last(group.old))
                    .as("the last script on the old primary, in phase " + phase)
                    .isLessThan(firstGrant(group.next));
        }
    }

    private static void keepBusy(FakeSentinelGroup group, List<Client> clients, int millis) {
        for (int i = 0; i < millis; i += 20) {
            for (Client each : clients) {
                var unusedGrant = each.grant();
                var unusedRenewal = each.renew();
            }
            group.advance(20);
        }
    }

    private static long last(Server server) {
        return server.executed.stream().mapToLong(Execution::millis).max().orElse(0);
    }

    private static long firstGrant(Server server) {
        return server.executed.stream()
                .filter(each -> each.what().equals("grant"))
                .findFirst()
                .orElseThrow()
                .millis();
    }

    /** Advances to the moment at which the next poll reaches the first Sentinel; returns its number. */
    private int awaitPoll() {
        int polls = group.sentinels.get(0).polls;
        advanceUntil(() -> group.sentinels.get(0).polls > polls);
        return polls + 1;
    }

    private void advanceUntil(BooleanSupplier condition) {
        long end = group.millis() + 10_000;
        while (!condition.getAsBoolean())
            assertThat(group.time.step() && group.millis() < end).as("in time").isTrue();
    }

    private void assertServedBy(Server server, CompletableFuture<List<String>> call, long withinMillis) {
        group.advance(withinMillis);
        assertThat(call).isCompletedWithValue(List.of(server.address.toString()));
    }

    @Test
    void aNewPrimaryRenewsAtOnceAndGrantsAfterOneAndAHalfSeconds() {
        long announced = group.millis();
        group.promote(0, 1, 2);
        group.advance(650);
        List<CompletionStage<?>> grants = List.of(
                client.grant(),
                client.transport.eval(FakeSentinelGroup.GRANT, List.of(), List.of("grant")),
                client.transport.evalThenWait(
                        FakeSentinelGroup.GRANT,
                        List.of(),
                        List.of("grant"),
                        new Copies(1, false),
                        Duration.ofSeconds(1)));
        assertServedBy(group.next, client.renew(), 5);
        group.advance(800);
        assertThat(grants).noneMatch(grant -> grant.toCompletableFuture().isDone());
        group.advance(60);
        assertThat(firstGrant(group.next) - announced).isBetween(1500L, 1505L);
    }

    @Test
    void aPollThatIsSlowToArriveDoesNotShortenThePause() {
        client.toSentinels.forEach(link -> link.roundTrip(Duration.ofMillis(400)));
        group.advance(2000);
        long announced = group.millis();
        group.promote(0, 1, 2);
        keepBusy(group, List.of(client), 4000);
        assertThat(firstGrant(group.next) - announced).isGreaterThanOrEqualTo(1500);
    }

    @Test
    void aClientThatStartsDuringASwitchOverWaitsLikeTheOthers() {
        group.promote(0);
        CompletableFuture<List<String>> grant = group.client().grant();
        group.advance(1400);
        assertThat(grant).isNotDone();
        assertServedBy(group.next, grant, 100);
    }

    @Test
    void aPrimaryThatWasAnnouncedLongAgoGrantsAtOnce() {
        assertServedBy(group.old, client.grant(), 5);
    }

    @Test
    void afterAPauseNothingIsSentUntilASentinelHasReplied() {
        group.promote(0, 1, 2);
        client.process.pause(Duration.ofMillis(1150));
        CompletableFuture<?> grant = client.grant();
        CompletableFuture<?> renewal = client.renew();
        group.advance(2000);
        assertThat(group.old.executed).isEmpty();
        assertThat(grant).isDone();
        assertThat(renewal).isDone();
    }

    @Test
    void aPauseDuringAPollIsNotTakenForSilentSentinels() {
        awaitPoll();
        client.network.stopReading();
        group.advance(1);
        group.promote(0, 1, 2);
        client.process.pause(Duration.ofSeconds(5));
        CompletableFuture<?> grant = client.grant();
        client.network.read();
        group.advance(100);
        assertThat(group.old.executed).isEmpty();
        assertThat(grant).isDone();
    }

    @Test
    void afterAPauseTheOnlyInformedSentinelIsHeardThoughItRepliesLast() {
        client.toSentinels.get(0).roundTrip(Duration.ofMillis(50));
        group.advance(1000);
        group.promote(0);
        client.process.pause(Duration.ofSeconds(5));
        CompletableFuture<?> grant = client.grant();
        group.advance(200);
        assertThat(group.old.executed).isEmpty();
        assertThat(grant).isDone();
    }

    private void assertNoCallWaits() {
        for (int i = 0; i < 1000; i++) assertServedBy(group.old, client.grant(), 5);
    }

    @ParameterizedTest(name = "its round trip takes {0} ms")
    @ValueSource(ints = {150, 600, 950, 1500})
    void oneSlowSentinelDelaysNoCall(int roundTrip) {
        client.toSentinels.get(2).roundTrip(Duration.ofMillis(roundTrip));
        assertNoCallWaits();
    }

    @Test
    void aSentinelThatFallsSilentNowAndThenDelaysNoCall() {
        for (int i = 0; i < 2; i++) {
            client.toSentinels.get(2).blackhole();
            assertNoCallWaits();
            client.toSentinels.get(2).heal();
            assertNoCallWaits();
        }
    }

    @ParameterizedTest(name = "{0} of 3")
    @ValueSource(ints = {2, 3})
    void silentSentinelsDelayCallsOnlyUntilTheirFirstTimeout(int silent) {
        client.toSentinels.subList(0, silent).forEach(Link::blackhole);
        group.advance(2000);
        assertNoCallWaits();
    }

    @Test
    void theLateReplyOfASlowSentinelIsFollowedAtOnce() {
        client.toSentinels.get(0).roundTrip(Duration.ofMillis(400));
        group.advance(2000);
        group.promote(0);
        awaitPoll();
        group.advance(200 + 10);
        assertServedBy(group.next, client.renew(), 5);
    }

    @Test
    void anOlderConfigurationIsBelievedOnlyFromAMajority() {
        group.promote(0);
        group.advance(2000);
        assertServedBy(group.next, client.grant(), 5);
        client.toSentinels.get(0).refuse();
        client.toSentinels.get(1).refuse();
        group.advance(2000);
        assertServedBy(group.next, client.grant(), 5);
        client.toSentinels.get(1).heal();
        group.advance(2000);
        assertServedBy(group.old, client.grant(), 5);
    }

    @Test
    void allSentinelsArePolledTwiceASecondAndTenTimesWhileThePrimaryIsDown() {
        group.advance(10_000);
        assertThat(group.sentinels).allSatisfy(each -> assertThat(each.polls).isBetween(16, 28));
        group.sentinels.forEach(each -> each.flags = "master,s_down");
        group.advance(700);
        group.sentinels.forEach(each -> each.polls = 0);
        group.advance(10_000);
        assertThat(group.sentinels).allSatisfy(each -> assertThat(each.polls).isBetween(78, 135));
    }

    @Test
    void aFailedCommandStartsAPollAtOnce() {
        group.advance(200);
        int polls = awaitPoll();
        group.advance(60);
        client.toOld.refuse();
        assertThat(client.grant()).isCompletedExceptionally();
        group.advance(2);
        assertThat(group.sentinels.get(0).polls).isEqualTo(polls + 1);
    }

    @Test
    void aNamedServerIsNotUsedWhileItIsAReplica() {
        group.promote(0, 1, 2);
        group.next.isReplica = true;
        group.advance(2000);
        CompletableFuture<?> refused = client.grant();
        group.advance(10);
        assertThat(refused).isDone();
        assertThat(failure(refused)).isInstanceOf(BackendUnavailableException.class);
        assertThat(group.next.executed).isEmpty();
        assertThat(group.old.executed).isEmpty();
        group.next.isReplica = false;
        group.advance(700);
        assertServedBy(group.next, client.grant(), 5);
    }

    @Test
    void subscriptionsMoveBeforeTheFirstCommandAndReportTheGap() {
        List<String> events = new ArrayList<>();
        client.transport.subscribe("news", events::add, () -> events.add("gap"));
        group.promote(0, 1, 2);
        advanceUntil(() -> client.toOld.subscriptions() == 0);
        advanceUntil(() -> client.transport.connectionStatus().connected());
        client.toNext.publish("news", "hello");
        assertThat(events).containsExactly("gap", "hello");
    }

    @Test
    void aCommandInFlightAtASwitchOverHasAnUnknownOutcomeAndIsNotRepeated() {
        client.toOld.loseReplies();
        CompletableFuture<?> grant = client.grant();
        group.promote(0, 1, 2);
        group.advance(700);
        assertThat(grant).isDone();
        assertThat(failure(grant)).isInstanceOf(OutcomeUnknownException.class);
        group.advance(5000);
        assertThat(group.old.executed).hasSize(1);
        assertThat(group.next.executed).isEmpty();
    }

    @Test
    void aPrimaryThatRefusesWritesIsLeft() {
        group.old.isReplica = true;
        group.old.isReadOnly = true;
        CompletableFuture<?> grant = client.grant();
        group.advance(10);
        assertThat(grant).isCompletedExceptionally();
        assertThat(client.transport.connectionStatus().connected()).isFalse();
    }

    @Test
    void theReplyOfAWritableReplicaIsNotBelieved() {
        assertServedBy(group.old, client.grant(), 5);
        group.old.isReplica = true;
        group.advance(1000);
        CompletableFuture<?> grant = client.grant();
        group.advance(10);
        assertThat(grant).isDone();
        assertThat(failure(grant)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void closingEndsAllCallsConnectionsAndPolls() {
        client.toSentinels.forEach(link -> link.roundTrip(Duration.ofMillis(900)));
        client.process.pause(Duration.ofSeconds(2));
        CompletableFuture<?> waiting = client.grant();
        client.transport.close();
        assertThat(waiting).isCompletedExceptionally();
        assertThat(client.network.openConnections()).isZero();
        group.advance(5000);
        assertThat(group.time.pending()).isZero();
        assertThat(group.old.executed).isEmpty();
    }

    private void beginFailover(int leader) {
        group.sentinels.get(leader).flags = "master,failover_in_progress";
    }

    @ParameterizedTest(name = "the leader's round trip takes {0} ms")
    @ValueSource(ints = {1, 50, 300})
    void aPrimaryThatIsBeingReplacedGetsOnlyRenewals(int roundTrip) {
        client.toSentinels.get(2).roundTrip(Duration.ofMillis(roundTrip));
        beginFailover(2);
        group.advance(roundTrip < 100 ? 750 : 1900);
        CompletableFuture<List<String>> grant = client.grant();
        assertServedBy(group.old, client.renew(), 5);
        group.advance(1600);
        assertThat(grant).isNotDone();
        group.promote(2);
        group.advance(3500);
        assertThat(group.old.executed).extracting(Execution::what).containsExactly("renew");
        assertServedBy(group.next, client.grant(), 5);
    }

    @ParameterizedTest(name = "holds a lease: {0}")
    @ValueSource(booleans = {true, false})
    void eachStuckFailoverPausesOnceForFiveSecondsAtMost(boolean holds) {
        client.holds = holds;
        for (int i = 0; i < 2; i++) {
            beginFailover(2);
            group.advance(1200);
            CompletableFuture<List<String>> grant = client.grant();
            group.advance(2000);
            assertThat(grant).isNotDone();
            assertServedBy(group.old, grant, 3000);
            group.advance(20_000);
            assertServedBy(group.old, client.grant(), 20);
            group.sentinels.get(2).flags = "master";
            assertNoCallWaits();
        }
    }

    @Test
    void thePauseOfAFailoverAddsNoPolls() {
        beginFailover(2);
        keepBusy(group, List.of(client), 10_000);
        assertThat(group.sentinels).allSatisfy(each -> assertThat(each.polls).isBetween(16, 28));
    }

    @ParameterizedTest(name = "the transport stays open: {0}")
    @ValueSource(booleans = {true, false})
    void aQueuedDurableCommandFailsPermanentlyOnlyIfTheTransportIsClosed(boolean open) {
        client.toOld.blackhole();
        List<CompletionStage<?>> calls = new ArrayList<>();
        for (int i = 0; i < 2; i++)
            calls.add(client.transport.evalThenWait(
                    FakeSentinelGroup.GRANT, List.of(), List.of("grant"), new Copies(1, false), Duration.ofSeconds(1)));
        if (open) group.promote(0, 1, 2);
        else client.transport.close();
        group.advance(5000);
        assertThat(calls.get(1)).isDone();
        assertThat(failure(calls.get(1)))
                .isInstanceOfSatisfying(
                        BackendUnavailableException.class,
                        e -> assertThat(e.isTransient()).isEqualTo(open));
    }

    @Test
    void aWrapperThatHidesTheLeaseHolderIsReported() {
        RedisTransport metered = MeteredTransport.around(client.transport, new SimpleMeterRegistry());
        Runnable resumed = LeaseHolder.NONE.onResumed(() -> {});
        try (Logs logs = Logs.of("dev.holdfast.redis")) {
            metered.subscribe("wrapper-news", message -> {}, () -> {});
            metered.subscribe(Keys.channel("wrapper-passes"), message -> {}, resumed);
            metered.subscribe(Keys.channel("wrapper-hides"), message -> {}, () -> resumed.run());
            assertThat(logs.warnings())
                    .filteredOn(each -> each.contains("wrapper-"))
                    .singleElement()
                    .asString()
                    .contains("wrapper-hides");
        }
    }
}
