package dev.holdfast.lock.meeting;

import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.meeting.MeetingStore.LatchState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** One caller that waits at a latch. Its result tells whether the latch opened. */
final class LatchWaiter {

    /** Whether the latch opened. Completing this future from outside ends the wait. */
    final CompletableFuture<Boolean> result = new CompletableFuture<>();

    private final ReentrantLock mutex = new Mutex();
    private long askedBefore;
    private @Nullable LatchState first;
    private @Nullable Throwable failure;
    private boolean expired;

    /** Ignores the answers to polls up to this number: the latch may have been reset since. */
    void joined(long asked) {
        askedBefore = asked;
    }

    void answered(long number, LatchState state) {
        Boolean open = null;
        mutex.lock();
        try {
            if (number <= askedBefore) return;
            if (first == null) first = state;
            failure = null;
            if (state.left() == 0 || state.openings() > first.openings()) open = true;
            else if (expired) open = false;
        } finally {
            mutex.unlock();
        }
        if (open != null) result.complete(open);
    }

    void failed(long number, Throwable cause) {
        boolean last;
        mutex.lock();
        try {
            if (number <= askedBefore) return;
            failure = cause;
            last = expired;
        } finally {
            mutex.unlock();
        }
        if (last) result.completeExceptionally(cause);
    }

    /**
     * Ends the wait because its time is up. The last answer or failure decides; if there is none yet, the first one
     * will.
     */
    void expire() {
        Throwable cause;
        boolean known;
        mutex.lock();
        try {
            expired = true;
            cause = failure;
            known = first != null;
        } finally {
            mutex.unlock();
        }
        if (cause != null) result.completeExceptionally(cause);
        else if (known) result.complete(false);
    }
}
