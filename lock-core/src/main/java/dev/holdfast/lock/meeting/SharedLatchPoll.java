package dev.holdfast.lock.meeting;

import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.meeting.MeetingStore.LatchState;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The poll that all waiters of one client share at a latch. */
final class SharedLatchPoll implements PollingLoop.Query<LatchState>, MeetingClient.Watcher {

    /** Identifies a latch. Clients that use one name with two sizes get two polls; the store refuses one of them. */
    record LatchKey(String name, int size) {

        /**
         * Written by hand: Java keeps a reference to the last record class whose methods it generated, which would
         * prevent the class loader from being collected.
         */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof LatchKey that && size == that.size && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + size;
        }
    }

    private static final long INTERVAL = 1_000_000_000;

    private final MeetingClient client;
    private final LatchKey latch;
    private final PollingLoop<LatchState> polling;
    private final Set<LatchWaiter> waiters = PinnedMap.newSet();
    private volatile @Nullable Throwable pollFailure;

    SharedLatchPoll(MeetingClient client, LatchKey latch) {
        this.client = client;
        this.latch = latch;
        this.polling = new PollingLoop<>(client.time, INTERVAL, client.patience, this);
    }

    /** Adds a waiter. Answers to requests sent earlier do not count for it. */
    void join(LatchWaiter waiter) {
        waiter.joined(polling.asked());
        waiters.add(waiter);
    }

    /** Removes a waiter. Returns whether it was the last. */
    boolean leave(LatchWaiter waiter) {
        waiters.remove(waiter);
        return waiters.isEmpty();
    }

    void end() {
        polling.end();
    }

    /** Polls now. If the poll has given up, waiters that joined since get the same failure. */
    @Override
    public void wake() {
        Throwable failure = pollFailure;
        if (failure == null) polling.ask();
        else gaveUp(failure);
    }

    @Override
    public void close() {
        gaveUp(MeetingClient.closedException());
    }

    @Override
    public CompletionStage<LatchState> ask() {
        return client.store.look(latch.name(), latch.size(), client.id);
    }

    @Override
    public void answered(long number, LatchState state) {
        waiters.forEach(waiter -> waiter.answered(number, state));
    }

    @Override
    public void failed(long number, Throwable failure) {
        waiters.forEach(waiter -> waiter.failed(number, failure));
    }

    @Override
    public void gaveUp(Throwable failure) {
        pollFailure = failure;
        waiters.forEach(waiter -> waiter.result.completeExceptionally(failure));
    }
}
