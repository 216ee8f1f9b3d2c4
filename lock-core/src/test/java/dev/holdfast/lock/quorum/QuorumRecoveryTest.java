package dev.holdfast.lock.quorum;

import static dev.holdfast.lock.quorum.TestQuorum.LEASE;
import static dev.holdfast.lock.quorum.TestQuorum.LONGEST;
import static dev.holdfast.lock.quorum.TestQuorum.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.quorum.TestQuorum.Client;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members count again after a restart or a partition, and a pause of the client is not blamed on them. */
@Tag("long")
class QuorumRecoveryTest {

    /** The wait between two restarts in docs/operate/failover.md, which {@code holdfast doctor} counts down. */
    private static final Duration BETWEEN_RESTARTS = percentOfLongest(130);

    private final TestQuorum quorum = new TestQuorum(3);

    private static Duration percentOfLongest(int percent) {
        return LONGEST.multipliedBy(percent).dividedBy(100);
    }

    private LockLease acquire(Client client, String name, LeaseOptions options) {
        return quorum.await(client.locks.lock(name, options).acquireAsync());
    }

    private void lockAndRelease(Client client) {
        assertThat(quorum.await(acquire(client, "other", options()).releaseAsync()))
                .isEqualTo(ReleaseOutcome.RELEASED);
    }

    private void keepBusy(Client client, Duration duration) {
        long end = quorum.time.elapsedNanos() + duration.toNanos();
        while (quorum.time.elapsedNanos() < end) {
            lockAndRelease(client);
            quorum.time.advance(Duration.ofMillis(100));
        }
    }

    private static void stop(int member, Client... clients) {
        for (Client client : clients) client.connections.get(member).fault(Fault.REFUSED);
    }

    private void startEmpty(int member, Client... clients) {
        quorum.servers.get(member).restartEmpty();
        for (Client client : clients) {
            client.connections.get(member).fault(Fault.NONE);
            client.connections.get(member).resumed();
        }
    }

    @ParameterizedTest(name = "the servers are {0} ms apart")
    @ValueSource(ints = {0, 20})
    void aRollingRestartByTheManualFailsNoCallAndLosesNoLease(int distance) {
        for (int i = 0; i < 3; i++) quorum.servers.get(i).roundTrip = Duration.ofMillis((2L - i) * distance);
        Client busy = quorum.client();
        Client holder = quorum.client();
        Client idle = quorum.client();
        lockAndRelease(idle);
        List<LockLease> leases = List.of(
                acquire(busy, "short", options()),
                acquire(holder, "long", options().withDuration(LONGEST)));
        for (int member = 0; member < 3; member++) {
            stop(member, busy, holder, idle);
            lockAndRelease(idle);
            keepBusy(busy, percentOfLongest(150));
            startEmpty(member, busy, holder, idle);
            keepBusy(busy, BETWEEN_RESTARTS);
        }
        assertThat(leases).allMatch(LockLease::isHeld);
    }

    @Test
    void theWaitOfARestartedMemberRunsWhileAllClientsAreIdle() {
        Client idle = quorum.client();
        lockAndRelease(idle);
        int requests = idle.connections.get(0).calls().size();
        startEmpty(0, idle);
        assertThat(idle.connections.get(0).calls())
                .as("a Redis server starts its wait with the first request")
                .hasSizeGreaterThan(requests);
        quorum.time.advance(BETWEEN_RESTARTS);
        stop(1, idle);
        lockAndRelease(idle);
    }

    @Test
    void aClientThatStartsJustBeforeARestartedMemberCountsKeepsItsLease() {
        Client busy = quorum.client();
        lockAndRelease(busy);
        startEmpty(0, busy);
        keepBusy(busy, percentOfLongest(105));
        Client late = quorum.client();
        LockLease lease = acquire(late, "long", options().withDuration(LONGEST));
        keepBusy(busy, percentOfLongest(25));
        stop(1, busy, late);
        keepBusy(busy, percentOfLongest(200));
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aSecondRestartAfterJustTheLongestLeaseLosesNoLease() {
        Client client = quorum.client();
        LockLease lease = acquire(client, "job", options().withDuration(LONGEST.dividedBy(2)));
        keepBusy(client, LEASE);
        startEmpty(0, client);
        keepBusy(client, percentOfLongest(103));
        stop(1, client);
        quorum.time.advance(percentOfLongest(20));
        keepBusy(client, percentOfLongest(150));
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aMemberThatFallsSilentStillKeepsAnotherServerOutOfItsList() {
        TestQuorum four = new TestQuorum(4);
        Client old = four.client(0, 1, 2);
        stop(2, old);
        four.await(old.locks.lock("a", options()).acquireAsync());
        Client updated = four.client(0, 3, 2);
        four.await(updated.locks.lock("b", options()).acquireAsync());
        stop(0, updated);
        four.time.advance(LEASE);
        assertThatThrownBy(() -> four.await(updated.locks.lock("a", options()).tryAcquireAsync()))
                .hasMessageContaining("other clients have another server in its place, says m0");
    }

    @Test
    void theFarthestMemberCountsAgainAfterAPartition() {
        quorum.servers.get(2).roundTrip = Duration.ofMillis(20);
        Client client = quorum.client();
        LockLease lease = acquire(client, "leader", options());
        stop(2, client);
        quorum.time.advance(LEASE.multipliedBy(2));
        client.connections.get(2).fault(Fault.NONE);
        quorum.time.advance(LEASE);
        assertThat(quorum.membersInUse()).isEqualTo(3);
        stop(0, client);
        quorum.time.advance(LEASE.multipliedBy(2));
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aMemberThatRepliesAfterTheTimeoutIsNotWaitedForAgain() {
        quorum.servers.get(2).roundTrip = Duration.ofSeconds(1);
        Client client = quorum.client();
        lockAndRelease(client);
        for (int i = 0; i < 3; i++) {
            quorum.time.advance(LEASE);
            long before = quorum.time.elapsedNanos();
            lockAndRelease(client);
            assertThat(quorum.time.elapsedNanos()).isEqualTo(before);
        }
    }

    @Test
    void anIdleClientStopsPollingForAMemberThatStaysDown() {
        Client client = quorum.client();
        stop(2, client);
        lockAndRelease(client);
        quorum.time.advance(LONGEST.multipliedBy(2));
        int polls = client.connections.get(0).count(Verb.INTRODUCE);
        quorum.time.advance(LONGEST.multipliedBy(2));
        assertThat(client.connections.get(0).count(Verb.INTRODUCE)).isEqualTo(polls);
    }

    @ParameterizedTest(name = "{0} is in flight")
    @ValueSource(strings = {"INTRODUCE", "ACQUIRE"})
    void repliesThatArriveDuringAPauseOfTheClientCount(Verb verb) {
        Client client = quorum.client();
        client.connections.forEach(member -> member.fault(verb, Fault.HELD_REPLY));
        CompletionStage<Reply> reply = client.store.acquire("a", new OwnerId("c", 1, LEASE), LEASE, false);
        client.process.pause(Duration.ofSeconds(2));
        client.connections.forEach(member -> {
            member.fault(Fault.NONE);
            member.letGo();
        });
        assertThat(quorum.await(reply)).isInstanceOf(Reply.Granted.class);
    }

    @Test
    void memberListsFromBeforeALongPauseAreRequestedAgain() {
        Client client = quorum.client();
        lockAndRelease(client);
        client.connections.forEach(member -> member.fault(Verb.INTRODUCE, Fault.HELD_REPLY));
        client.connections.get(0).resumed();
        client.process.pause(LEASE);
        CompletionStage<Reply> reply = client.store.acquire("a", new OwnerId("c", 1, LEASE), LEASE, false);
        client.connections.forEach(member -> member.fault(Verb.INTRODUCE, Fault.SILENT));
        client.connections.forEach(member -> member.letGo());
        assertThatThrownBy(() -> quorum.await(reply)).hasMessageContaining("only 0 of 3 members");
    }
}
