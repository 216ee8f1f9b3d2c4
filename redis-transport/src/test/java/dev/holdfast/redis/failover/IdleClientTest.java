package dev.holdfast.redis.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.failover.FakeSentinelGroup.Client;
import dev.holdfast.redis.failover.FakeSentinelGroup.Execution;
import dev.holdfast.redis.testing.FakeNetwork.Link;
import dev.holdfast.redis.testing.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients behind Sentinels that go idle and wake up, in virtual time. */
@Tag("long")
class IdleClientTest {

    private final FakeSentinelGroup group = new FakeSentinelGroup();
    private final Client client = group.client();

    @BeforeEach
    void goIdle() {
        client.holds = false;
        group.advance(60_000);
        group.sentinels.forEach(each -> each.polls = each.commands = 0);
        group.old.commands = 0;
    }

    private int polls() {
        return group.sentinels.get(0).polls;
    }

    private CompletableFuture<List<String>> release() {
        return client.transport
                .evalsha(FakeSentinelGroup.GRANT.asUpkeep(), List.of("key"), List.of("release"))
                .toCompletableFuture();
    }

    private void assertServedBy(FakeSentinelGroup.Server server, CompletableFuture<List<String>> call, long millis) {
        group.advance(millis);
        assertThat(call).isCompletedWithValue(List.of(server.address.toString()));
    }

    @Test
    void anIdleClientPollsNoSentinelAndPingsOnceInThirtySecondsAtMost() {
        group.advance(600_000);
        assertThat(polls()).isZero();
        assertThat(group.old.commands).isBetween(12, 20);
        assertThat(group.old.executed).isEmpty();
    }

    @Test
    void theFirstCallTakesTwoRoundTripsMoreAndStartsNoPolling() {
        assertServedBy(group.old, client.grant(), 6);
        group.advance(60_000);
        assertThat(polls()).isEqualTo(1);
    }

    /** The reconnect makes the client repeat its releases, which the old primary has acknowledged in vain. */
    @Test
    void aSwitchOverThatIsAnnouncedAfterTheLastReleaseIsFollowed() {
        assertServedBy(group.old, release(), 1500);
        group.promote(0, 1, 2);
        group.advance(1500);
        assertThat(client.toNext.subscriptions()).isEqualTo(1);
    }

    @Test
    void aReleaseEverySecondCostsOnePollAndTheLastOneTwo() {
        for (int i = 0; i < 20; i++) assertServedBy(group.old, release(), 1000);
        group.advance(60_000);
        assertThat(polls()).isEqualTo(21);
    }

    @Test
    void callsThatWaitForThePollAndThePingKeepTheirOrder() {
        var unusedGrant = client.grant();
        assertServedBy(group.old, release(), 6);
        assertThat(group.old.executed).extracting(Execution::what).containsExactly("grant", "release");
    }

    @Test
    void aConnectionThatDiedWhileIdleIsReplacedAndTheCallWasNotSent() {
        client.toOld.forgetConnections();
        var first = client.grant();
        group.advance(2500);
        assertThat(first).isDone();
        assertThat(Stages.failure(first)).isInstanceOf(BackendUnavailableException.class);
        assertServedBy(group.old, client.grant(), 8);
    }

    @Test
    void theRetryAfterAPingWithoutAReplyIsNotSentEither() {
        client.toOld.blackhole();
        var first = client.grant();
        for (int millis = 0; millis < 2600 && !first.isDone(); millis++) group.advance(1);
        assertThat(first).isDone();
        var retry = client.grant();
        group.advance(2600);
        assertThat(Stages.failure(retry)).isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void aLinkThatBecameSlowWhileIdleKeepsItsConnectionAndItsCall() {
        client.toOld.roundTrip(Duration.ofMillis(700));
        int connections = client.network.openConnections();
        var call = client.grant();
        group.advance(500);
        assertThat(client.network.openConnections())
                .as("probes would add to an overload")
                .isEqualTo(connections);
        assertServedBy(group.old, call, 1000);
        assertThat(client.toOld.drops()).isZero();
    }

    @Test
    void aPingThatTimesOutStopsNeitherARenewalNorTheNextCall() {
        client.toOld.roundTrip(Duration.ofMillis(2500));
        var first = client.grant();
        assertServedBy(group.old, client.renew(), 3000);
        assertThat(Stages.failure(first)).isInstanceOf(BackendUnavailableException.class);
        var _ = client.grant();
        group.advance(1500);
        assertThat(group.old.executed).extracting(Execution::what).containsExactly("renew", "grant");
    }

    @Test
    void aCallIsNotSentToAPrimaryThatWasReplacedDuringThePing() {
        client.toOld.roundTrip(Duration.ofMillis(1800));
        var call = client.grant();
        group.advance(10);
        group.promote(0, 1, 2);
        assertServedBy(group.next, call, 4000);
        assertThat(group.old.executed).isEmpty();
    }

    @Test
    void aCallEverySecondCostsOnePollAndStartsNoPolling() {
        for (int i = 0; i < 20; i++) assertServedBy(group.old, client.grant(), 1000);
        group.advance(10_000);
        assertThat(polls()).isEqualTo(20);
        assertThat(group.sentinels.get(0).commands).isEqualTo(20);
    }

    @Test
    void aFailoverThatIsStillInProgressIsFollowed() {
        group.promote(0);
        group.sentinels.get(0).flags = "master,failover_in_progress";
        assertServedBy(group.next, client.grant(), 1600);
    }

    @Test
    void aClientThatHoldsALeaseFollowsASwitchOverWithoutSendingAnything() {
        client.holds = true;
        group.promote(0);
        group.advance(700);
        assertThat(client.toNext.subscriptions()).isEqualTo(1);
    }

    @Test
    void anIdleClientWhosePrimaryDiesFollowsTheFailoverAndRestsAgain() {
        client.toOld.refuse();
        group.advance(10_000);
        assertThat(polls()).isBetween(3, 6);
        group.promote(0, 1, 2);
        group.advance(3000);
        assertThat(client.transport.connectionStatus().connected()).isTrue();
        int polls = polls();
        group.advance(60_000);
        assertThat(polls()).isEqualTo(polls);
    }

    @Test
    void connectionsThatWereDroppedWhileIdleAreNotTakenForSilentSentinels() {
        client.toSentinels.forEach(Link::forgetConnections);
        group.promote(0, 1, 2);
        var _ = client.grant();
        group.advance(5000);
        assertThat(group.old.executed).isEmpty();
        assertServedBy(group.next, client.grant(), 5);
    }

    @Test
    void withoutSentinelsOnlyTheFirstCallIsDelayed() {
        client.toSentinels.forEach(Link::blackhole);
        assertServedBy(group.old, client.grant(), 1100);
        for (int i = 0; i < 20; i++) {
            group.advance(7300);
            assertServedBy(group.old, client.grant(), 4);
        }
    }

    @Test
    void sentinelsThatWereSilentBeforeAPauseAreAskedAfterIt() {
        client.toSentinels.forEach(Link::refuse);
        assertServedBy(group.old, client.grant(), 110);
        client.toSentinels.forEach(Link::heal);
        group.promote(0, 1, 2);
        client.process.pause(Duration.ofSeconds(5));
        var _ = client.grant();
        group.advance(100);
        assertThat(group.old.executed).hasSize(1);
    }

    @Test
    void aLeaseThatIsGrantedJustBeforeTheViewExpiresIsRevalidatedBeforeTheNewPrimaryGrants() {
        // The poll intervals are random.
        for (int run = 0; run < 50; run++) {
            FakeSentinelGroup group = new FakeSentinelGroup();
            Client late = group.client();
            late.holds = false;
            group.advance(20_000);
            var unused = late.grant();
            group.advance(5);
            group.promote(0, 1, 2);
            group.advance(1050);
            unused = late.grant();
            late.holds = true;
            group.advance(400);
            assertThat(late.toNext.subscriptions()).isEqualTo(1);
        }
    }

    @Test
    void sentinelsThatWereSilentLongAgoAreWaitedFor() {
        List<Link> informed = client.toSentinels.subList(1, 3);
        informed.forEach(Link::refuse);
        assertServedBy(group.old, client.grant(), 200);
        group.advance(10_000);
        informed.forEach(Link::heal);
        informed.forEach(link -> link.roundTrip(Duration.ofMillis(8)));
        group.promote(1, 2);
        group.advance(10_000);
        assertServedBy(group.next, client.grant(), 200);
    }

    @Test
    void sentinelsThatWereReplacedAreFollowed() {
        client.toSentinels.forEach(Link::refuse);
        client.connectors.clear();
        for (int number = 21; number <= 23; number++) {
            FakeSentinelGroup.Sentinel fresh = group.new Sentinel(number);
            fresh.announce(group.next, 2);
            client.add(fresh);
        }
        group.promote();
        group.advance(5000);
        int connections = client.network.openConnections();
        assertServedBy(group.next, client.grant(), 20);
        assertThat(client.network.openConnections()).isEqualTo(connections);
    }

    @Test
    void sentinelsThatLeftTheListWithoutAReplacementAreStillAsked() {
        client.connectors.subList(1, 3).clear();
        group.promote(1, 2);
        group.advance(5000);
        assertServedBy(group.next, client.grant(), 20);
    }

    @Test
    void aClientThatStartedWithOneSentinelKeepsThoseThatWereListedLater() {
        Client late = group.client(group.sentinels.subList(0, 1));
        group.sentinels.subList(1, 3).forEach(late::add);
        group.advance(5000);
        assertServedBy(group.old, late.grant(), 20);
        late.connectors.subList(1, 3).clear();
        group.promote(1, 2);
        group.advance(5000);
        assertServedBy(group.next, late.grant(), 20);
    }

    @Test
    void aGroupOfOneForgetsTheFormerAddressOfItsSentinel() {
        Client sole = group.client(group.sentinels.subList(0, 1));
        sole.holds = false;
        sole.add(group.sentinels.get(1));
        group.advance(5000);
        assertServedBy(group.old, sole.grant(), 20);
        sole.toSentinels.get(0).blackhole();
        sole.connectors.remove(0);
        group.advance(5000);
        assertServedBy(group.old, sole.grant(), 20);
    }

    @Test
    void aSentinelThatRefusesBesideOthersIsReportedOnce() {
        group.sentinels.get(2).refusesPassword = true;
        try (Logs logs = Logs.of("dev.holdfast.redis")) {
            for (int i = 0; i < 3; i++) assertServedBy(group.old, client.grant(), 5000);
            assertThat(logs.warnings())
                    .filteredOn(line -> line.contains("A Sentinel cannot be used") && line.contains("WRONGPASS"))
                    .hasSize(1);
        }
    }

    @Test
    void aSentinelThatHasStoppedRefusingIsPolledAgain() {
        group.sentinels.get(2).refusesPassword = true;
        for (int i = 0; i < 3; i++) assertServedBy(group.old, client.grant(), 5000);
        group.sentinels.get(2).refusesPassword = false;
        group.promote(1, 2);
        client.toSentinels.get(1).blackhole();
        group.advance(5000);
        assertServedBy(group.next, client.grant(), 5000);
    }

    /** The Sentinels report no other Sentinel, as one does that has just started. */
    @Test
    void oneSentinelIsNoMajorityForAClientThatStartedWithIt() {
        group.sentinels.forEach(each -> each.knownPeers = 0);
        Client idle = group.client(group.sentinels.subList(0, 1));
        idle.holds = false;
        group.advance(60_000);
        group.sentinels.subList(1, 3).forEach(idle::add);
        idle.toSentinels.subList(1, 3).forEach(link -> link.roundTrip(Duration.ofMillis(200)));
        group.promote(1, 2);
        group.advance(5000);
        assertServedBy(group.next, idle.grant(), 1000);
    }

    @Test
    void formerAddressesDoNotDelayACall() {
        replaceSentinelsButKeepTheirAddresses(group.old, 1);
        group.advance(5000);
        assertServedBy(group.old, client.grant(), 200);
    }

    @Test
    void formerAddressesDoNotOutvoteSentinelsThatWereSetUpAnew() {
        replaceSentinelsButKeepTheirAddresses(group.next, 0);
        group.promote();
        group.advance(5000);
        assertServedBy(group.next, client.grant(), 2000);
    }

    private void replaceSentinelsButKeepTheirAddresses(FakeSentinelGroup.Server primary, long epoch) {
        client.toSentinels.forEach(Link::blackhole);
        for (int number = 21; number <= 23; number++) {
            FakeSentinelGroup.Sentinel fresh = group.new Sentinel(number);
            fresh.announce(primary, epoch);
            client.add(fresh);
        }
    }

    @Test
    void oneSilentSentinelDelaysOnlyTheFirstOfRareCalls() {
        client.toSentinels.get(2).blackhole();
        assertServedBy(group.old, client.grant(), 200);
        for (int i = 0; i < 10; i++) {
            group.advance(5300);
            assertServedBy(group.old, client.grant(), 4);
        }
    }

    @Test
    void theFirstCallLongAfterAFailoverGoesToTheNewPrimary() {
        client.toOld.blackhole();
        group.promote(0, 1, 2);
        group.advance(20_000);
        assertServedBy(group.next, client.grant(), 20);
    }

    @Test
    void aQueryOfTheInspectorMakesAClientActive() {
        Script query = Script.of("query", "return {}")
                .needing(Script.Need.PUB_SUB)
                .allowOom()
                .asReading();
        var _ = client.transport.evalsha(query, List.of(), List.of("query"));
        group.advance(4000);
        assertThat(polls()).isGreaterThan(5);
    }

    /** Clients hold, call and rest at random, while the old primary goes on taking writes after a switch-over. */
    @Test
    void theOldAndTheNewPrimaryNeverBothServeClientsThatWakeUp() {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            FakeSentinelGroup group = new FakeSentinelGroup();
            List<Client> clients = Stream.generate(group::client).limit(6).toList();
            clients.forEach(each -> each.holds = false);
            int switchOver = 100 + random.nextInt(200);
            for (int step = 0; step < switchOver + 300; step++) {
                if (step == switchOver) group.promote(random.nextInt(3));
                for (int i = 0; i < clients.size(); i++) {
                    Client each = clients.get(i);
                    if (random.nextInt(5 + 20 * i) != 0) continue;
                    each.holds = random.nextInt(5) == 0;
                    var _ = random.nextBoolean() ? each.grant() : each.renew();
                }
                group.advance(100);
            }
            long firstGrant = group.next.executed.stream()
                    .filter(each -> each.what().equals("grant"))
                    .mapToLong(Execution::millis)
                    .min()
                    .orElseThrow();
            assertThat(group.old.executed).as("seed " + seed).allMatch(each -> each.millis() < firstGrant);
        }
    }
}
