package dev.holdfast.lock.memory;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.contract.Contract;
import dev.holdfast.lock.contract.Peer;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What waiters cost in a long queue, and how long a free name stays unused although most of them poll slowly. */
@Tag("long")
class LongQueueTest extends Contract implements InMemory {

    private static final int FRONT = 8;

    enum Wanted {
        LOCK,
        ONLY_PERMIT,
        WRITE_LOCK,
        ONE_OF_8_PERMITS
    }

    private record Waiter(Peer peer, CompletableFuture<? extends Lease> lease) {

        int requests() {
            return peer.wire().count(Verb.ACQUIRE);
        }
    }

    /** A field, because a lease that is garbage is no longer renewed. */
    private final List<Waiter> waiters = new ArrayList<>();

    private CompletionStage<? extends Lease> acquire(Wanted wanted, Peer peer) {
        return switch (wanted) {
            case LOCK -> peer.lock(name, renewed()).acquireAsync();
            case ONLY_PERMIT -> peer.semaphore(name, 1, renewed()).acquireAsync();
            case WRITE_LOCK -> peer.readWriteLock(name, renewed()).writeLock().acquireAsync();
            case ONE_OF_8_PERMITS -> peer.semaphore(name, 8, renewed()).acquireAsync();
        };
    }

    private List<Waiter> queue(Wanted wanted, int length) {
        for (int i = 0; i < length; i++) {
            Peer peer = peer();
            waiters.add(new Waiter(peer, acquire(wanted, peer).toCompletableFuture()));
            fixture.passes(ofMillis(1));
        }
        return waiters;
    }

    /** Returns just after a regular poll, when the next one is furthest away. */
    private void awaitSlowPoll(Waiter waiter) {
        int before = waiter.requests();
        fixture.eventually("it polls twice", () -> waiter.requests() >= before + 2);
    }

    private Lease acquiredWithin(Duration most, Waiter waiter) {
        long began = fixture.time().nanos();
        Lease lease = await(waiter.lease);
        inTime(most, began);
        return lease;
    }

    // ---- cost

    @ParameterizedTest
    @EnumSource
    void aWaiterBehindTheFrontSendsAtMostOneCommandInFiveSeconds(Wanted wanted) {
        List<Waiter> far = queue(wanted, 30).subList(8 + FRONT, 30);
        fixture.passes(ofSeconds(6));
        List<Integer> before = far.stream().map(Waiter::requests).toList();
        fixture.passes(ofSeconds(60));
        for (int i = 0; i < far.size(); i++)
            assertThat(far.get(i).requests() - before.get(i)).isBetween(10, 12);
    }

    @Test
    void waitersThatArriveTogetherDoNotPollTogether() {
        List<Waiter> far = queue(Wanted.LOCK, 1 + FRONT + 100).subList(1 + FRONT, 1 + FRONT + 100);
        for (int i = 0; i < 40; i++) {
            int before = far.stream().mapToInt(Waiter::requests).sum();
            fixture.passes(ofMillis(300));
            assertThat(far.stream().mapToInt(Waiter::requests).sum() - before).isLessThan(35);
        }
    }

    @ParameterizedTest
    @CsvSource({"LOCK, 20, 8", "ONE_OF_8_PERMITS, 160, 12"})
    void aThousandClientsNeedFewCommandsPerHold(Wanted wanted, int holdMillis, int most) {
        List<Peer> peers = IntStream.range(0, 1000).mapToObj(i -> peer()).toList();
        List<Peer> served = new ArrayList<>();
        for (Peer peer : peers) holdRepeatedly(wanted, peer, ofMillis(holdMillis), served);
        fixture.eventually("all were served", () -> served.size() >= 1000);
        int before = commands(peers);
        fixture.eventually("all were served again", () -> served.size() >= 2000);
        assertThat((commands(peers) - before) / 1000.0).isLessThanOrEqualTo(most);
        assertThat(served.subList(0, 1000)).as("FIFO").isEqualTo(peers);
        assertThat(served.subList(1000, 2000)).as("FIFO").isEqualTo(peers);
        peers.forEach(Peer::die);
    }

    private void holdRepeatedly(Wanted wanted, Peer peer, Duration hold, List<Peer> served) {
        acquire(wanted, peer).thenAccept(lease -> {
            served.add(peer);
            peer.clock()
                    .schedule(
                            hold.toNanos(),
                            () -> lease.releaseAsync().thenRun(() -> holdRepeatedly(wanted, peer, hold, served)));
        });
    }

    private static int commands(List<Peer> peers) {
        return peers.stream().mapToInt(peer -> peer.wire().calls().size()).sum();
    }

    // ---- how long a free name stays unused

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ONLY_PERMIT", "WRITE_LOCK"})
    void aLostGrantCostsOneSecondAfterAllAheadHaveCancelled(Wanted wanted) {
        List<Waiter> all = queue(wanted, 20);
        Waiter last = all.get(19);
        awaitSlowPoll(last);
        all.subList(1, 19).forEach(waiter -> waiter.lease.cancel(false));
        last.peer.wire().deaf(true);
        await(all.get(0).lease).close();
        acquiredWithin(ofSeconds(1), last);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ONLY_PERMIT", "WRITE_LOCK"})
    void aLostGrantCostsOneSecondAfterTheQueueHasMovedFast(Wanted wanted) {
        List<Waiter> all = queue(wanted, 20);
        Waiter last = all.get(19);
        awaitSlowPoll(last);
        all.subList(0, 17).forEach(waiter -> await(waiter.lease).close());
        last.peer.wire().deaf(true);
        all.subList(17, 19).forEach(waiter -> await(waiter.lease).close());
        acquiredWithin(ofSeconds(1), last);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ONLY_PERMIT", "WRITE_LOCK"})
    void withoutAnyNotificationEachHandOverTakesOneSecondWhileWaitersSeeTheFrontInTime(Wanted wanted) {
        List<Waiter> all = queue(wanted, 30);
        all.forEach(waiter -> waiter.peer.wire().deaf(true));
        List<Waiter> left = new ArrayList<>(all);
        while (!left.isEmpty()) {
            long released = fixture.time().nanos();
            fixture.eventually("somebody holds", () -> left.stream().anyMatch(waiter -> waiter.lease.isDone()));
            // A poll may grant to those ahead, each of whom leaves its claim unconfirmed.
            inTime(ofSeconds(1).plusMillis(50), released);
            Waiter holder = left.stream()
                    .filter(waiter -> waiter.lease.isDone())
                    .findFirst()
                    .orElseThrow();
            left.remove(holder);
            fixture.passes(ofMillis(700));
            await(holder.lease).close();
        }
    }

    @Test
    void aWaiterThatMissesBothItsMoveToTheFrontAndItsGrantAcquiresAtItsNextSlowPoll() {
        List<Waiter> all = queue(Wanted.LOCK, 20);
        Waiter last = all.get(19);
        awaitSlowPoll(last);
        last.peer.wire().deaf(true);
        all.subList(0, 19).forEach(waiter -> await(waiter.lease).close());
        acquiredWithin(ofMillis(5600), last);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ONLY_PERMIT", "WRITE_LOCK"})
    void crashedWaitersAtTheFrontCostNoTime(Wanted wanted) {
        List<Waiter> all = queue(wanted, 20);
        awaitSlowPoll(all.get(19));
        all.subList(1, 19).forEach(waiter -> waiter.peer.die());
        await(all.get(0).lease).close();
        acquiredWithin(Duration.ZERO, all.get(19));
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ONLY_PERMIT", "WRITE_LOCK"})
    void whenTheHolderAndTheWholeFrontCrashTheNextAcquiresAsTheLeaseExpires(Wanted wanted) {
        List<Waiter> all = queue(wanted, 20);
        awaitSlowPoll(all.get(19));
        await(all.get(0).lease).renew();
        all.subList(0, 19).forEach(waiter -> waiter.peer.die());
        acquiredWithin(fixture.lease(), all.get(19));
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ONLY_PERMIT", "WRITE_LOCK"})
    void aPausedFrontCostsOneSlowPollAndAClaimForEachWaiter(Wanted wanted) {
        List<Waiter> all = queue(wanted, 30);
        awaitSlowPoll(all.get(29));
        all.subList(1, 29).forEach(waiter -> waiter.peer.standStill());
        await(all.get(0).lease).close();
        acquiredWithin(ofMillis(5600 + 28 * 51), all.get(29));
    }

    @Test
    void aPausedWaiterCostsItsClaimThoughTheOneBehindItHasJustJoinedFarBack() {
        List<Waiter> all = queue(Wanted.LOCK, 20);
        all.get(18).peer.standStill();
        all.subList(0, 18).forEach(waiter -> await(waiter.lease).close());
        acquiredWithin(ofMillis(100), all.get(19));
    }

    @Test
    void aMoveToTheFrontCountsThoughItOvertakesTheReplyToAPoll() {
        List<Waiter> all = queue(Wanted.LOCK, 20);
        Waiter last = all.get(19);
        awaitSlowPoll(last);
        last.peer.wire().fault(Verb.ACQUIRE, Fault.HELD_REPLY);
        int before = last.requests();
        fixture.eventually("it polls", () -> last.requests() > before);
        all.subList(1, 19).forEach(waiter -> waiter.lease.cancel(false));
        last.peer.wire().fault(Fault.NONE);
        last.peer.wire().letGo();
        last.peer.wire().deaf(true);
        await(all.get(0).lease).close();
        acquiredWithin(ofSeconds(1), last);
    }

    // ---- an outage is never reported as "not acquired"

    @Test
    void aTimedWaitFarBackEndsOnTimeAndReportsAnOutageSinceItsLastPoll() {
        queue(Wanted.LOCK, 20);
        for (int millis = 7000; millis < 12_000; millis += 1000) {
            long began = fixture.time().nanos();
            assertThat(await(peer().lock(name, renewed()).tryAcquireAsync(ofMillis(millis))))
                    .isEmpty();
            inTime(ofMillis(millis), began);

            Peer cutOff = peer();
            CompletionStage<Optional<LockLease>> waiting =
                    cutOff.lock(name, renewed()).tryAcquireAsync(ofMillis(millis));
            fixture.passes(ofMillis(millis - 1100));
            cutOff.wire().fault(Fault.REFUSED);
            assertThat(failure(waiting)).isInstanceOf(BackendUnavailableException.class);
        }
    }

    @Test
    void aTryBesideAWaiterFarBackReportsAnOutageSinceItsLastPoll() {
        Waiter last = queue(Wanted.LOCK, 20).get(19);
        awaitSlowPoll(last);
        fixture.passes(ofSeconds(2));
        assertThat(last.peer.lock(name).tryAcquire()).isEmpty();
        last.peer.wire().fault(Fault.REFUSED);
        fixture.passes(ofMillis(1100));
        assertThat(failure(last.peer.lock(name).tryAcquireAsync(Duration.ZERO)))
                .isInstanceOf(BackendUnavailableException.class);
    }
}
