package dev.holdfast.lock.quorum;

import static dev.holdfast.lock.quorum.TestQuorum.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.quorum.TestQuorum.Client;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that name different servers, or the same ones in another order, and clients that reach too few of them. */
@Tag("long")
class QuorumRosterTest {

    /** The last server takes the place of the second one in some lists. */
    private final TestQuorum quorum = new TestQuorum(4);

    private Optional<LockLease> tried(Client client, String name) {
        return quorum.await(client.locks.lock(name, options()).tryAcquireAsync());
    }

    @Test
    @DisplayName("while one server is replaced, clients with the old list and with the new one exclude each other")
    void clientsWithTwoListsExcludeEachOther() {
        Client old = quorum.client(0, 1, 2);
        Client updated = quorum.client(0, 3, 2);
        for (int i = 0; i < 100; i++) {
            Client first = i % 2 == 0 ? old : updated;
            // Each reaches one of the two servers that both know, and the one that only it knows.
            first.connections.get(2).fault(Verb.ACQUIRE, Fault.REFUSED);
            Optional<LockLease> one = trial(first, "a");
            first.connections.get(2).fault(Verb.ACQUIRE, Fault.NONE);
            Client second = i % 2 == 0 ? updated : old;
            second.connections.get(0).fault(Verb.ACQUIRE, Fault.REFUSED);
            Optional<LockLease> other = trial(second, "a");
            second.connections.get(0).fault(Verb.ACQUIRE, Fault.NONE);
            assertThat(one.isPresent() && other.isPresent()).as("two holders").isFalse();
            one.ifPresent(lease -> quorum.await(lease.releaseAsync()));
            other.ifPresent(lease -> quorum.await(lease.releaseAsync()));
            quorum.await(tried(second, "free").orElseThrow().releaseAsync());
            quorum.time.advance(TestQuorum.LEASE);
        }
    }

    private Optional<LockLease> trial(Client client, String name) {
        try {
            return tried(client, name);
        } catch (BackendUnavailableException tooFewVotes) {
            return Optional.empty();
        }
    }

    @Test
    void aServerIsReplacedWhenNobodyNamesTheOldOneAnyMore() {
        Client old = quorum.client(0, 1, 2);
        LockLease kept = tried(old, "kept").orElseThrow();
        Client updated = quorum.client(0, 3, 2);
        assertThat(tried(updated, "a")).isPresent();
        assertThat(updated.store.connectionStatus().connected()).isTrue();
        // Without the new server it has no majority if one of the others is missing.
        updated.connections.get(2).fault(Fault.REFUSED);
        assertThatThrownBy(() -> tried(updated, "b"))
                .hasMessageContaining("other clients have another server in its place, says m0");
        updated.connections.get(2).fault(Fault.NONE);
        assertThat(quorum.await(kept.releaseAsync())).isNotNull();
        quorum.time.advance(TestQuorum.LONGEST.plus(TestQuorum.LEASE));
        assertThat(tried(updated, "b")).isPresent();
        updated.connections.get(2).fault(Fault.REFUSED);
        assertThat(tried(updated, "c")).isPresent();
    }

    @Test
    void aClientThatReturnsWithAnOldListDoesWithoutTheReplacedServer() {
        Client old = quorum.client(0, 1, 2);
        quorum.await(tried(old, "a").orElseThrow().releaseAsync());
        quorum.time.advance(TestQuorum.LONGEST.multipliedBy(2));
        Client updated = quorum.client(0, 3, 2);
        updated.connections.get(2).fault(Verb.ACQUIRE, Fault.REFUSED);
        assertThat(tried(updated, "b")).isPresent();
        old.connections.get(0).fault(Verb.ACQUIRE, Fault.REFUSED);
        assertThat(trial(old, "b")).isEmpty();
    }

    @Test
    void aServerThatIsNamedTwiceVotesOnce() {
        Client client = quorum.client(0, 0, 2);
        assertThat(tried(client, "a")).isPresent();
        client.connections.get(2).fault(Fault.REFUSED);
        assertThatThrownBy(() -> tried(client, "b")).hasMessageContaining("it is the same server as m0");
    }

    @Test
    void aListOfThreeDoesNotMeetAQuorumOfFive() {
        TestQuorum five = new TestQuorum(5);
        assertThat(five.await(five.client().locks.lock("a", options()).tryAcquireAsync()))
                .isPresent();
        Client three = five.client(0, 1, 2);
        assertThatThrownBy(() -> five.await(three.locks.lock("b", options()).tryAcquireAsync()))
                .hasMessageContaining("it belongs to a quorum of 5 servers, not of 3");
    }

    @Test
    @DisplayName("clients whose lists are in different orders are served in turn")
    void allClientsQueueAtTheSameMember() {
        List<Client> clients = List.of(quorum.client(0, 1, 2), quorum.client(1, 2, 0), quorum.client(2, 0, 1));
        for (String name : List.of("a", "b", "c", "d")) {
            LockLease lease = tried(clients.get(0), name).orElseThrow();
            List<CompletionStage<LockLease>> waiting = new ArrayList<>();
            for (Client client : clients) {
                waiting.add(client.locks.lock(name, options()).acquireAsync());
                quorum.time.advance(Duration.ofMillis(10));
            }
            quorum.await(lease.releaseAsync());
            for (CompletionStage<LockLease> next : waiting) {
                quorum.time.advance(Duration.ofMillis(100));
                assertThat(next.toCompletableFuture())
                        .as("in the order of asking")
                        .isCompleted();
                quorum.await(next.toCompletableFuture().join().releaseAsync());
            }
        }
    }

    @Test
    @DisplayName("a client without a majority takes no votes from one that can have it")
    void whoCannotWinLetsGo() {
        Client cutOff = quorum.client(0, 1, 2);
        Client able = quorum.client(0, 1, 2);
        for (String name : List.of("a", "b", "c")) {
            cutOff.connections.get(0).fault(Fault.REFUSED);
            cutOff.connections.get(2).fault(Fault.REFUSED);
            able.connections.get(2).fault(Fault.REFUSED);
            CompletionStage<LockLease> hopeless =
                    cutOff.locks.lock(name, options()).acquireAsync();
            for (int i = 0; i < 20; i++) {
                quorum.time.advance(Duration.ofMillis(50));
                LockLease lease = tried(able, name).orElseThrow();
                quorum.await(lease.releaseAsync());
            }
            assertThatThrownBy(() -> quorum.await(hopeless)).isInstanceOf(BackendUnavailableException.class);
            for (Client each : List.of(cutOff, able)) each.connections.forEach(member -> member.fault(Fault.NONE));
            assertThat(tried(cutOff, name + " again")).isPresent();
        }
    }
}
