package dev.holdfast.lock.quorum;

import static dev.holdfast.lock.quorum.TestQuorum.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.inspect.Inspection;
import dev.holdfast.lock.quorum.TestQuorum.Client;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A quorum whose members fail, lose their data, return, or have different clocks. */
class QuorumLeaseStoreTest {

    private final TestQuorum quorum = new TestQuorum(3);

    private LockLease acquired(Client client) {
        return quorum.await(client.locks.lock("a", options()).acquireAsync());
    }

    private Optional<LockLease> tried(Client client) {
        return quorum.await(client.locks.lock("a", options()).tryAcquireAsync());
    }

    /** A failure counts as not acquired. */
    private boolean isHad(Client client) {
        try {
            return tried(client).isPresent();
        } catch (BackendUnavailableException noMajority) {
            return false;
        }
    }

    // ---- acquire and release

    @Test
    void aMissingMinorityHasNoEffect() {
        Client client = quorum.client();
        client.connections.get(1).fault(Fault.SILENT);
        LockLease lease = acquired(client);
        assertThat(lease.isHeld()).isTrue();
        assertThat(tried(quorum.client())).isEmpty();
        assertThat(quorum.await(lease.releaseAsync())).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void withoutAMajorityItFailsAndNamesTheMissingMembers() {
        Client client = quorum.client();
        client.connections.get(0).fault(Fault.REFUSED);
        client.connections.get(2).fault(Fault.REFUSED);
        assertThatThrownBy(() -> acquired(client))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("only 1 of 3 members of the quorum can vote")
                .hasMessageContaining("m0: refused by the test")
                .hasMessageContaining("m2: refused by the test");
        quorum.time.advance(Duration.ofSeconds(5));
        assertThat(quorum.membersInUse()).isZero();
    }

    @Test
    @DisplayName("a member that voted without an answer is released as well")
    void membersThatDidNotAnswerAreReleasedToo() {
        TestQuorum five = new TestQuorum(5);
        Client client = five.client();
        client.connections.get(1).fault(Verb.ACQUIRE, Fault.LOST_REPLY);
        client.connections.get(4).fault(Verb.ACQUIRE, Fault.DONE_IN_SILENCE);
        LockLease lease = five.await(client.locks.lock("a", options()).acquireAsync());
        assertThat(five.membersInUse()).isEqualTo(5);
        lease.close();
        five.time.advance(Duration.ofMillis(100));
        assertThat(five.membersInUse()).isZero();
    }

    @Test
    @DisplayName("an acquisition without a majority releases all members that it asked")
    void aFailedAcquisitionIsReleasedEverywhere() {
        TestQuorum five = new TestQuorum(5);
        Client client = five.client();
        for (int i = 0; i < 3; i++) client.connections.get(i).fault(Verb.ACQUIRE, Fault.LOST_REPLY);
        assertThatThrownBy(() -> five.await(client.locks.lock("a", options()).acquireAsync()))
                .isInstanceOf(OutcomeUnknownException.class);
        five.time.advance(Duration.ofMillis(100));
        assertThat(five.membersInUse()).isZero();
    }

    @Test
    @DisplayName("a try that gets too few votes releases them at once")
    void aFailedTryKeepsNoVote() {
        Client holder = quorum.client();
        holder.connections.get(0).fault(Fault.REFUSED);
        LockLease lease = acquired(holder);
        for (int i = 0; i < 3; i++) {
            assertThat(tried(quorum.client())).isEmpty();
            assertThat(quorum.membersInUse()).isEqualTo(2);
        }
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    @DisplayName("a vote that arrives after the lease was released is released as well")
    void aLateVoteIsReleased() {
        Client client = quorum.client();
        client.connections.get(1).fault(Verb.ACQUIRE, Fault.HELD_REQUEST);
        acquired(client).close();
        quorum.time.advance(Duration.ofMillis(100));
        client.connections.get(1).letGo();
        assertThat(quorum.membersInUse()).isEqualTo(1);
        quorum.time.advance(Duration.ofSeconds(1));
        assertThat(quorum.membersInUse()).isZero();
    }

    @Test
    void anUnreachableMemberIsReleasedWhenItReturns() {
        Client client = quorum.client();
        LockLease lease = acquired(client);
        client.connections.get(1).fault(Fault.REFUSED);
        assertThat(quorum.await(lease.releaseAsync())).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(quorum.membersInUse()).isEqualTo(1);
        client.connections.get(1).fault(Fault.NONE);
        quorum.time.advance(Duration.ofSeconds(2));
        assertThat(quorum.membersInUse()).isZero();
    }

    /** Otherwise the engine retries the removal of a waiter for minutes, although nothing is sent any more. */
    @Test
    void aReleaseThatMissedTheMajorityEndsWhenTheVotesHaveExpired() {
        Client client = quorum.client();
        OwnerId owner = new OwnerId("c", 1, TestQuorum.LEASE);
        quorum.await(client.store.acquire("a", owner, TestQuorum.LEASE, false));
        assertThat(quorum.membersInUse()).isEqualTo(3);
        client.connections.forEach(each -> each.fault(Fault.REFUSED));
        assertThatThrownBy(() -> quorum.await(client.store.leave("a", owner))).isInstanceOf(HoldfastException.class);
        quorum.time.advance(TestQuorum.LEASE.multipliedBy(2));
        assertThat(quorum.await(client.store.leave("a", owner))).isFalse();
    }

    // ---- tokens

    @Test
    @DisplayName("tokens grow from one majority to another, though the members' clocks differ")
    void tokensGrowThoughClocksDiffer() {
        quorum.servers.get(0).setClockAhead(Duration.ofSeconds(20));
        quorum.servers.get(1).setClockAhead(Duration.ofSeconds(7));
        quorum.time.advance(TestQuorum.LONGEST);
        Client client = quorum.client();
        long before = 0;
        for (int i = 0; i < 30; i++) {
            for (int j = 0; j < 3; j++)
                client.connections.get(j).fault(Verb.ACQUIRE, j == i % 3 ? Fault.REFUSED : Fault.NONE);
            LockLease lease = acquired(client);
            assertThat(lease.fencingToken()).isGreaterThan(before);
            before = lease.fencingToken();
            quorum.await(lease.releaseAsync());
            quorum.time.advance(Duration.ofMillis(5));
        }
    }

    @Test
    @DisplayName("tokens grow beyond those that all members have lost")
    void tokensGrowThoughAllMembersLoseTheirData() {
        for (int i = 0; i < 5; i++) {
            long before = acquired(quorum.client()).fencingToken();
            quorum.servers.forEach(TestQuorum.Server::restartEmpty);
            quorum.time.advance(TestQuorum.LONGEST);
            LockLease lease = acquired(quorum.client());
            assertThat(lease.fencingToken()).isGreaterThan(before);
            quorum.await(lease.releaseAsync());
        }
    }

    @Test
    void anAcquisitionThatCannotWriteBackItsTokenFails() {
        Client client = quorum.client();
        quorum.servers.get(0).setClockAhead(Duration.ofSeconds(20));
        quorum.time.advance(TestQuorum.LONGEST);
        client.connections.get(1).fault(Verb.RAISE, Fault.REFUSED);
        client.connections.get(2).fault(Verb.RAISE, Fault.LOST_REQUEST);
        assertThatThrownBy(() -> acquired(client)).hasMessageContaining("lost by the test");
        quorum.time.advance(Duration.ofSeconds(5));
        assertThat(quorum.membersInUse()).isZero();
    }

    // ---- members that lose their data

    @Test
    void onNewServersAnAcquisitionSaysWhyAndForHowLongNoneCanVote() {
        quorum.servers.forEach(TestQuorum.Server::restartEmpty);
        Client client = quorum.client();
        assertThatThrownBy(() -> acquired(client))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("only 0 of 3 members of the quorum can vote: m0: it is new")
                .hasMessageFindingMatch("does not vote for another \\d+ ms")
                .hasMessageNotContaining("answer");
        assertThat(client.store.connectionStatus().lastFailure()).hasMessageContaining("can vote: m0: it is new");
        quorum.time.advance(TestQuorum.LONGEST);
        assertThat(acquired(client).isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("a member that restarts empty gives no client a second majority")
    void aMemberThatLostItsDataDoesNotVote(boolean uninformed) {
        Client holder = quorum.client();
        Client other = quorum.client();
        if (uninformed) {
            // Its member list predates the restart, and it misses the member that still knows the holder.
            quorum.await(acquired(other).releaseAsync());
            other.connections.get(0).fault(Fault.REFUSED);
        }
        holder.connections.get(2).fault(Fault.REFUSED);
        LockLease lease = acquired(holder);
        quorum.servers.get(1).restartEmpty();
        for (int i = 0; i < 40; i++) {
            // The lease cannot be renewed: its client reaches two members, and one of them has lost it.
            if (isHad(other)) {
                assertThat(lease.isHeld()).isFalse();
                return;
            }
            quorum.time.advance(Duration.ofSeconds(1));
        }
        throw new AssertionError("nobody ever gets it again");
    }

    @Test
    void aHoldOutlivesItsMembersOneByOne() {
        Client holder = quorum.client();
        Client other = quorum.client();
        LockLease lease = acquired(holder);
        for (int i = 0; i < 6; i++) {
            quorum.servers.get(i % 3).restartEmpty();
            for (int j = 0; j < 35; j++) {
                quorum.time.advance(Duration.ofSeconds(1));
                assertThat(lease.isHeld()).isTrue();
                assertThat(tried(other)).isEmpty();
            }
        }
        assertThat(quorum.await(lease.releaseAsync())).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(tried(other).orElseThrow().fencingToken()).isGreaterThan(lease.fencingToken());
    }

    @Test
    void renewalsWinBackTheVotesOfMembersThatLostThem() {
        Client holder = quorum.client();
        LockLease lease = acquired(holder);
        for (TestQuorum.Server each : quorum.servers) {
            each.restartEmpty();
            assertThat(quorum.membersInUse()).isEqualTo(2);
            quorum.time.advance(TestQuorum.LONGEST.plus(TestQuorum.LEASE));
            assertThat(quorum.membersInUse()).as("members with a vote").isEqualTo(3);
        }
        // One that ends its leases early, as by a step of its clock, refuses the next renewal.
        quorum.servers.get(0).data.leave("a", voteAt(0));
        assertThat(quorum.membersInUse()).isEqualTo(2);
        quorum.time.advance(TestQuorum.LEASE);
        assertThat(quorum.membersInUse()).isEqualTo(3);
        assertThat(quorum.await(lease.releaseAsync())).isEqualTo(ReleaseOutcome.RELEASED);
        quorum.time.advance(Duration.ofSeconds(5));
        assertThat(quorum.membersInUse()).isZero();
    }

    private OwnerId voteAt(int server) {
        return quorum.await(quorum.servers.get(server).data.inspector().inspect(Kind.LOCK, "a"))
                .holders()
                .get(0)
                .owner();
    }

    @Test
    void aMajorityThatLosesItsDataEndsTheHoldBeforeAnotherClientHolds() {
        Client holder = quorum.client();
        Client other = quorum.client();
        LockLease lease = acquired(holder);
        quorum.servers.forEach(TestQuorum.Server::restartEmpty);
        for (int i = 0; i < 290; i++) {
            var trying = other.locks.lock("a", options()).tryAcquireAsync(Duration.ofMillis(50));
            quorum.time.advance(Duration.ofMillis(100));
            assertThatThrownBy(() -> quorum.await(trying)).hasMessageContaining("does not vote");
        }
        assertThat(lease.isHeld()).isFalse();
        quorum.time.advance(Duration.ofSeconds(2));
        assertThat(tried(other).orElseThrow().fencingToken()).isGreaterThan(lease.fencingToken());
    }

    @Test
    void membersThatStartedWithClocksHoursAheadVoteSoonAfterTheyWereSet() {
        quorum.servers.forEach(server -> server.setClockAhead(Duration.ofHours(2)));
        Client client = quorum.client();
        quorum.servers.forEach(TestQuorum.Server::setClockRight);
        assertThat(isHad(client)).isFalse();
        quorum.time.advance(TestQuorum.LONGEST);
        assertThat(isHad(client)).isTrue();
    }

    // ---- force release

    @Test
    void membersDoNotVoteAgainAfterAForceRelease() {
        TestQuorum five = new TestQuorum(5);
        Client holder = five.client();
        five.time.advance(Duration.ofSeconds(1));
        holder.connections.get(3).fault(Verb.ACQUIRE, Fault.REFUSED);
        holder.connections.get(4).fault(Verb.ACQUIRE, Fault.REFUSED);
        LockLease lease = five.await(holder.locks.lock("a", options()).acquireAsync());
        holder.connections.forEach(connection -> connection.deaf(true));
        holder.connections.forEach(connection -> connection.fault(Fault.NONE));
        assertThat(five.await(five.client().locks.inspector().forceReleaseAsync(Kind.LOCK, "a", "me")))
                .isTrue();
        five.time.advance(Duration.ofSeconds(5));
        assertThat(lease.isHeld()).isFalse();
        assertThat(lease.whenLost().toCompletableFuture()).isCompletedWithValue(LossCause.REFUSED);
    }

    @Test
    void aForceReleasedHoldIsNotRestoredByNewVotes() {
        TestQuorum five = new TestQuorum(5);
        Client holder = five.client();
        holder.connections.get(3).fault(Verb.ACQUIRE, Fault.REFUSED);
        holder.connections.get(4).fault(Verb.ACQUIRE, Fault.REFUSED);
        LockLease lease = five.await(holder.locks.lock("a", options()).acquireAsync());
        holder.connections.forEach(connection -> connection.deaf(true));
        holder.connections.forEach(connection -> connection.fault(Fault.NONE));
        holder.connections.get(2).fault(Fault.REFUSED);
        assertThat(five.await(five.client().locks.inspector().forceReleaseAsync(Kind.LOCK, "a", "me")))
                .isTrue();
        five.time.advance(Duration.ofSeconds(15));
        assertThat(lease.isHeld()).isFalse();
    }

    @Test
    void theInspectorReportsTheHolderOfAMajority() {
        Client holder = quorum.client();
        holder.connections.get(0).fault(Fault.REFUSED);
        LockLease lease = acquired(holder);
        Client waiter = quorum.client();
        CompletionStage<LockLease> waiting = waiter.locks.lock("a", options()).acquireAsync();
        quorum.time.advance(Duration.ofMillis(10));
        Inspection seen = quorum.await(quorum.client().locks.inspector().inspectAsync(Kind.LOCK, "a"));
        assertThat(seen.holders()).hasSize(1);
        assertThat(seen.holders().get(0).fencingToken()).hasValue(lease.fencingToken());
        assertThat(seen.holders().get(0).remaining()).isPositive().isLessThanOrEqualTo(TestQuorum.LEASE);
        assertThat(seen.waiters()).hasSize(1);
        assertThat(quorum.await(quorum.client().locks.inspector().namesAsync(Kind.LOCK, "", ""))
                        .hasNext())
                .isTrue();
        lease.close();
        quorum.await(waiting).close();
    }

    // ---- waiting

    @Test
    void aReleaseNotifiesTheFirstWaiter() {
        LockLease lease = acquired(quorum.client());
        CompletionStage<LockLease> waiting =
                quorum.client().locks.lock("a", options()).acquireAsync();
        quorum.time.advance(Duration.ofMillis(1500));
        lease.close();
        quorum.time.advance(Duration.ofMillis(5));
        assertThat(waiting.toCompletableFuture()).isCompleted();
    }

    @Test
    void waitersAskOnlyTheCoordinator() {
        LockLease lease = acquired(quorum.client());
        Client waiter = quorum.client();
        CompletionStage<LockLease> waiting = waiter.locks.lock("a", options()).acquireAsync();
        quorum.time.advance(Duration.ofSeconds(6));
        List<Integer> questions = waiter.connections.stream()
                .map(connection -> connection.count(Verb.ACQUIRE))
                .sorted()
                .toList();
        assertThat(questions.subList(0, 2)).containsExactly(1, 1);
        assertThat(questions.get(2)).isBetween(5, 12);
        lease.close();
        quorum.await(waiting).close();
    }

    @Test
    void aNameCanBeAcquiredWithoutItsCoordinator() {
        Client first = quorum.client();
        Client second = quorum.client();
        acquired(first).close();
        for (int silent = 0; silent < 3; silent++) {
            first.connections.get(silent).fault(Fault.SILENT);
            second.connections.get(silent).fault(Fault.SILENT);
            LockLease lease = acquired(first);
            CompletionStage<LockLease> waiting =
                    second.locks.lock("a", options()).acquireAsync();
            quorum.time.advance(Duration.ofMillis(1500));
            lease.close();
            quorum.await(waiting).close();
            first.connections.get(silent).fault(Fault.NONE);
            second.connections.get(silent).fault(Fault.NONE);
        }
    }

    @Test
    void nothingIsKeptAfterTheEnd() {
        Client client = quorum.client();
        for (int i = 0; i < 50; i++) acquired(client).close();
        LockLease lease = acquired(client);
        Client other = quorum.client();
        for (int i = 0; i < 50; i++) assertThat(tried(other)).isEmpty();
        lease.close();
        quorum.time.advance(Duration.ofSeconds(5));
        assertThat(client.store.size()).isZero();
        assertThat(other.store.size()).isZero();
        assertThat(quorum.membersInUse()).isZero();
    }
}
