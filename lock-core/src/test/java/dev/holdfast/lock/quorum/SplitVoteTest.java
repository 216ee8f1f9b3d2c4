package dev.holdfast.lock.quorum;

import static dev.holdfast.lock.quorum.TestQuorum.LEASE;
import static dev.holdfast.lock.quorum.TestQuorum.options;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.quorum.TestQuorum.Client;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A try is repeated after a split vote, but does not wait for a holder. */
class SplitVoteTest {

    /** Its hash code is 0, so the first member is its coordinator in a quorum of any size. */
    private static final String NAME = "f5a5a608";

    private static final OwnerId RIVAL = new OwnerId("rival", 1, ofSeconds(1));

    private final TestQuorum quorum = new TestQuorum(3);
    private final Client client = quorum.client();

    @ParameterizedTest
    @CsvSource({"3, 0", "3, 20", "5, 0", "5, 20"})
    void oneTryWinsAlthoughEachGotOneVote(int size, int coordinatorRoundTrip) {
        TestQuorum split = new TestQuorum(size);
        List<Client> clients = Stream.generate(split::client).limit(size).toList();
        List<FaultyStore> connections =
                clients.stream().flatMap(each -> each.connections.stream()).toList();
        connections.forEach(each -> each.fault(Verb.ACQUIRE, Fault.HELD_REQUEST));
        var tries = clients.stream().map(SplitVoteTest::tryLock).toList();
        split.servers.forEach(server -> server.roundTrip = ofMillis(1));
        split.servers.get(0).roundTrip = ofMillis(coordinatorRoundTrip).plusNanos(1);
        connections.forEach(each -> each.fault(Verb.ACQUIRE, Fault.NONE));
        for (int i = 0; i < size; i++) clients.get(i).connections.get(i).letGo();
        assertThat(split.membersInUse()).isEqualTo(size);
        connections.forEach(FaultyStore::letGo);

        List<LockLease> winners =
                tries.stream().flatMap(each -> split.await(each).stream()).toList();
        assertThat(winners).hasSize(1);
        split.await(winners.get(0).releaseAsync());
        assertThat(split.membersInUse()).isZero();
    }

    @Test
    void aLongHolderIsReportedWithoutWaitingForTheCoordinator() {
        rivalTakes(LEASE, 1, 2);
        quorum.time.advance(ofMillis(60));
        client.connections.get(0).fault(Verb.ACQUIRE, Fault.SILENT);
        assertThat(tryLock(client)).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aTryThatTheCoordinatorRefusesIsNotRepeated() {
        rivalTakes(LEASE, 0, 1, 2);
        assertThat(tryLock(client)).isCompletedWithValue(Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 20})
    void aHolderWithAnotherLeaseDurationIsReportedAtOnce(int seconds) {
        rivalTakes(ofSeconds(seconds), 1, 2);
        assertThat(tryLock(client)).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aNewHolderWithoutTheCoordinatorsVoteIsReportedAfterThreeRetries() {
        rivalTakes(LEASE, 1, 2);
        var attempt = tryLock(client);
        quorum.time.advance(ofMillis(28));
        assertThat(attempt).isCompletedWithValue(Optional.empty());
        assertThat(rounds()).isEqualTo(4);
        assertThat(quorum.servers.get(0).data.size()).isZero();
    }

    @Test
    void noRetryFollowsTheMemberTimeout() {
        rivalTakes(LEASE, 1, 2);
        client.connections.get(0).fault(Verb.ACQUIRE, Fault.SILENT);
        assertThat(quorum.await(tryLock(client))).isEmpty();
        assertThat(rounds()).isOne();
    }

    @Test
    void aWaiterKeepsItsTurnAfterASplitVote() {
        rivalTakes(LEASE, 1, 2);
        OwnerId waiter = new OwnerId("waiter", 1, ofSeconds(1));
        assertThat(quorum.await(client.store.acquire(NAME, waiter, LEASE, true)))
                .isInstanceOf(Reply.Busy.class);
        assertThat(rounds()).isOne();
        assertThat(quorum.servers.get(0).data.size()).isOne();
    }

    @Test
    void aTryThatIsCancelledBetweenRoundsLeavesNoVote() {
        rivalTakes(LEASE, 1, 2);
        var attempt = tryLock(client);
        assertThat(attempt).isNotDone();
        attempt.cancel(true);
        quorum.servers.forEach(server -> quorum.await(server.data.leave(NAME, RIVAL)));
        quorum.time.advance(ofMillis(100));
        assertThat(quorum.membersInUse()).isZero();
    }

    @Test
    void aTryThatIsReleasedBetweenRoundsEndsAsBusyAndNotAsAFailure() {
        rivalTakes(LEASE, 1, 2);
        OwnerId owner = new OwnerId("owner", 1, ofSeconds(1));
        var attempt = client.store.acquire(NAME, owner, LEASE, false);
        assertThat(attempt).isNotDone();
        quorum.await(client.store.leave(NAME, owner));
        assertThat(quorum.await(attempt)).isInstanceOf(Reply.Busy.class);
        assertThat(rounds()).isOne();
    }

    private void rivalTakes(Duration lease, int... members) {
        for (int member : members) quorum.await(quorum.servers.get(member).data.acquire(NAME, RIVAL, lease, false));
    }

    private int rounds() {
        return client.connections.get(1).count(Verb.ACQUIRE);
    }

    private static CompletableFuture<Optional<LockLease>> tryLock(Client client) {
        return client.locks.lock(NAME, options()).tryAcquireAsync().toCompletableFuture();
    }
}
