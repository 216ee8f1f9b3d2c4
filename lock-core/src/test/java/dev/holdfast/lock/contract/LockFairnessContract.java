package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waiters are served first in, first out: among the callers of a client, and among clients. */
public abstract class LockFairnessContract extends Contract {

    private final List<String> order = new CopyOnWriteArrayList<>();

    /** No hiccup of a busy machine is to change the order. */
    protected LockFairnessContract() {
        realTimeClaim = LONG_CLAIM;
    }

    /** Waits in the background, records its turn, and releases. */
    private CompletionStage<?> queue(Peer peer, String who) {
        CompletionStage<?> turn = peer.lock(name, lasting()).acquireAsync().thenCompose(lease -> {
            order.add(who);
            return lease.releaseAsync();
        });
        awaitFirstAnswer(peer);
        fixture.passes(leases(0.005));
        return turn;
    }

    @Test
    void callersOfOneClientAreServedInOrder() {
        Peer peer = peer();
        LockLease lease = peer.take(name, lasting());
        List<CompletionStage<?>> turns = new ArrayList<>();
        for (int i = 0; i < 10; i++) turns.add(queue(peer, "" + i));
        lease.close();
        turns.forEach(this::await);
        assertThat(order).containsExactly("0", "1", "2", "3", "4", "5", "6", "7", "8", "9");
    }

    @Test
    void threadsOfOneClientAreServedInOrder() throws Exception {
        Peer peer = peer();
        LockLease lease = peer.take(name, lasting());
        List<Call<Boolean>> calls = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            String who = "" + i;
            Call<Boolean> call = call(() -> {
                try (LockLease got = peer.lock(name, lasting()).acquire()) {
                    order.add(who);
                    return got.isHeld();
                }
            });
            call.blocks();
            calls.add(call);
        }
        lease.close();
        for (Call<Boolean> call : calls) assertThat(call.get()).isTrue();
        assertThat(order).containsExactly("0", "1", "2", "3", "4");
    }

    @Test
    void clientsAreServedInOrder() {
        LockLease lease = peer().take(name, lasting());
        List<CompletionStage<?>> turns = new ArrayList<>();
        for (int i = 0; i < 6; i++) turns.add(queue(peer(), "" + i));
        lease.close();
        turns.forEach(this::await);
        assertThat(order).containsExactly("0", "1", "2", "3", "4", "5");
    }

    @Test
    @DisplayName(
            "Waiters of the holder's own client are served in order among the others, however long the lock is held")
    void theHoldersClientIsServedInOrder() {
        assumeTrue(subject() == Exclusive.LOCK, "a client stands in a semaphore's queue with one request at a time");
        Peer holding = peer();
        LockLease lease = holding.take(name, lasting());
        fixture.passes(leases(0.02));
        List<Peer> peers = List.of(peer(), holding, holding, peer(), peer(), peer());
        List<CompletionStage<LockLease>> turns = new ArrayList<>();
        for (Peer each : peers) {
            turns.add(each.lock(name, lasting()).acquireAsync());
            // The holder's client enqueues later, by the time that its caller has waited: the latency blurs that.
            if (each.equals(holding)) fixture.passes(leases(0.5));
            else fixture.eventually("it is queued, and polls", () -> each.wire().count(Verb.ACQUIRE) > 1);
        }
        for (CompletionStage<LockLease> turn : turns) {
            lease.close();
            lease = await(turn);
            // If a release takes more than one step, a caller that acquires and releases at once may overtake.
            fixture.passes(leases(0.005));
            assertThat(turns.stream().filter(each -> each.toCompletableFuture().isDone()))
                    .hasSize(turns.indexOf(turn) + 1);
        }
        lease.close();
    }

    @Test
    void crashedWaitersAreSkipped() {
        realTimeClaim = Duration.ofMillis(200);
        LockLease lease = peer().take(name, lasting());
        for (int i = 0; i < 4; i++) {
            Peer dying = peer();
            queue(dying, "dead" + i);
            dying.die();
        }
        CompletionStage<?> turn = queue(peer(), "alive");
        long began = fixture.time().nanos();
        lease.close();
        await(turn);
        assertThat(order).containsExactly("alive");
        assertThat(since(began)).isLessThan(leases(0.5).plus(fixture.slack()));
    }

    @Test
    @DisplayName("a waiter that vanished without closing its connection delays the others by its claim at most")
    void aVanishedWaiterDelaysTheOthersByItsClaimAtMost() {
        LockLease lease = peer().take(name, lasting());
        Peer vanishing = peer();
        queue(vanishing, "vanished");
        vanishing.vanish();
        CompletionStage<?> turn = queue(peer(), "alive");
        long began = fixture.time().nanos();
        lease.close();
        await(turn);
        assertThat(order).containsExactly("alive");
        assertThat(since(began)).isLessThan(leases(1.1).plus(fixture.slack()));
    }

    /** A free name does not prove that its waiters are dead, so a try offers it to the first of them. */
    @Test
    void eachVanishedWaiterCostsAtMostOneTry() {
        realTimeClaim = Duration.ofMillis(100);
        List<Peer> waiters = List.of(peer(), peer(), peer());
        Peer holder = peer();
        holder.take(name, renewed());
        for (Peer waiter : waiters) queue(waiter, "vanished");
        waiters.forEach(Peer::vanish);
        holder.vanish();
        fixture.passes(leases(1.1));
        Peer trying = peer();
        for (int refused = 1; trying.lock(name, renewed()).tryAcquire().isEmpty(); refused++) {
            assertThat(refused).isLessThanOrEqualTo(waiters.size());
            fixture.passes(realTimeClaim.multipliedBy(2));
        }
    }

    /** @param waited for how many ms the others have waited: they ask by themselves at first, and are told later on */
    @ParameterizedTest
    @ValueSource(ints = {0, 100, 400})
    @DisplayName(
            "A process that is paused when its turn comes delays the others by 100 ms at most, and is next after that")
    void aProcessThatStandsStillIsNextWhenItGoesOn(int waited) {
        LockLease lease = peer().take(name, lasting());
        Peer still = peer();
        CompletionStage<?> late = queue(still, "still");
        Peer second = peer();
        CompletionStage<LockLease> next = second.lock(name, lasting()).acquireAsync();
        awaitFirstAnswer(second);
        fixture.passes(leases(0.005));
        CompletionStage<?> last = queue(peer(), "last");
        fixture.passes(Duration.ofMillis(waited));
        still.standStill();
        // A poll that reaches the store after the release would confirm the grant.
        fixture.eventually(
                "its last poll is answered",
                () -> still.wire().answered(Verb.ACQUIRE) == still.wire().count(Verb.ACQUIRE));
        long began = fixture.time().nanos();
        lease.close();
        LockLease overtaking = await(next);
        assertThat(order).as("served during the pause").isEmpty();
        inTime(Duration.ofMillis(100).minus(fixture.slack()), began);
        int asked = still.wire().count(Verb.ACQUIRE);
        still.goOn();
        fixture.eventually("it asks again", () -> still.wire().answered(Verb.ACQUIRE) > asked);
        fixture.passes(leases(0.005));
        assertThat(order).isEmpty();
        overtaking.close();
        await(late);
        await(last);
        assertThat(order).containsExactly("still", "last");
    }

    @Test
    void aWaiterThatGaveUpIsSkipped() {
        LockLease lease = peer().take(name, lasting());
        Peer hasty = peer();
        CompletionStage<Optional<LockLease>> gone = hasty.lock(name, lasting()).tryAcquireAsync(leases(0.05));
        CompletionStage<?> turn = queue(peer(), "patient");
        assertThat(await(gone)).isEmpty();
        fixture.eventually("it has left", () -> hasty.wire().count(Verb.LEAVE) > 0);
        long began = fixture.time().nanos();
        lease.close();
        await(turn);
        assertThat(since(began)).isLessThan(leases(0.3).plus(fixture.slack()));
    }

    @Test
    void aTryDoesNotOvertakeWaiters() {
        Peer holder = peer();
        LockLease lease = holder.take(name, lasting());
        Peer waiting = peer();
        CompletionStage<LockLease> waiter = waiting.lock(name, lasting()).acquireAsync();
        awaitFirstAnswer(waiting);
        fixture.passes(leases(0.005));
        waiting.wire().deaf(true);
        lease.close();
        // Granted to the waiter, which has not received the message yet.
        assertThat(holder.lock(name, lasting()).tryAcquire()).isEmpty();
        assertThat(peer().lock(name, lasting()).tryAcquire()).isEmpty();
        assertThat(await(waiter).isHeld()).isTrue();
    }

    @Test
    @DisplayName("A client with many callers hands over among them for one turn, and then lets the others in")
    void aBusyClientYieldsToOthers() {
        Peer busy = peer();
        Peer other = peer();
        LockLease lease = busy.take(name, lasting());
        CompletionStage<?> turn = queue(other, "other");
        List<CompletionStage<?>> turns = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            turns.add(busy.lock(name, lasting()).acquireAsync().thenCompose(got -> {
                order.add("busy");
                return got.releaseAsync();
            }));
        }
        lease.close();
        turns.forEach(this::await);
        await(turn);
        assertThat(order).hasSize(301);
        assertThat(order.indexOf("other")).isLessThanOrEqualTo(255);
    }

    @Test
    @DisplayName("Two busy clients share")
    void twoBusyClientsShare() {
        List<CompletableFuture<?>> turns = new ArrayList<>();
        LockLease lease = peer().take(name, lasting());
        for (String who : List.of("a", "b")) {
            Peer peer = peer();
            for (int i = 0; i < 600; i++)
                turns.add(peer.lock(name, lasting())
                        .acquireAsync()
                        .thenCompose(got -> {
                            order.add(who);
                            return got.releaseAsync();
                        })
                        .toCompletableFuture());
            awaitFirstAnswer(peer);
            fixture.passes(leases(0.005));
        }
        fixture.passes(leases(0.02));
        lease.close();
        // The limit of one wait is too short for all turns on a loaded machine.
        for (int i = 0; i < turns.size(); i += 50) await(turns.get(i));
        await(CompletableFuture.allOf(turns.toArray(CompletableFuture<?>[]::new)));
        assertThat(order).hasSize(1_200);
        int longestRun = 0;
        int run = 0;
        for (int i = 0; i < 900; i++) {
            run = i > 0 && order.get(i).equals(order.get(i - 1)) ? run + 1 : 1;
            longestRun = Math.max(longestRun, run);
        }
        assertThat(longestRun).isLessThanOrEqualTo(257);
    }

    @Test
    void anotherClientIsServedWhenTheTurnIsOver() {
        Peer busy = peer();
        Peer other = peer();
        LockLease lease = busy.take(name, lasting());
        CompletionStage<?> turn = queue(other, "other");
        CompletionStage<?> next = queue(busy, "busy");
        fixture.passes(leases(0.02));
        lease.close();
        await(turn);
        await(next);
        assertThat(order).containsExactly("other", "busy");
    }
}
