package dev.holdfast.lock.engine;

import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.internal.EngineLease;
import org.jspecify.annotations.Nullable;

/**
 * What one thread has locked of one name: the frames of its present hold, and around them the frames of earlier holds
 * that were lost while the thread believed in them.
 *
 * <p>Each unlock belongs to the innermost frame. The unlock of the outermost frame of a lost hold reports the loss.
 */
final class ReentrantHold {

    /**
     * Lost holds, one inside the other. Consecutive ones with the same number of frames are counted instead of kept one
     * by one: a thread that never unlocks may lose the same lock for ever.
     */
    private static final class Lost {
        final int frames;
        final @Nullable Lost outside;
        int holds = 1;

        /** Open frames of the innermost of these holds. */
        int framesLeft;

        Lost(int frames, @Nullable Lost outside) {
            this.frames = frames;
            this.framesLeft = frames;
            this.outside = outside;
        }
    }

    /** The lease of the present hold. Meaningless if there is none. */
    LockLease lease;

    /** Number of frames that have locked the present hold; 0 if there is none. */
    int count = 1;

    private @Nullable Lost lost;

    /**
     * @param before what the thread had locked before, all of it lost; null if nothing
     */
    ReentrantHold(LockLease lease, @Nullable ReentrantHold before) {
        this.lease = lease;
        this.lost = before == null ? null : before.lost;
    }

    boolean isPresent() {
        return count > 0;
    }

    boolean isEmpty() {
        return count == 0 && lost == null;
    }

    /** Whether the present hold goes on. If not, it becomes a lost one, and the thread may lock again. No I/O. */
    boolean isHeld() {
        if (count == 0 || !EngineLease.hasEnded(lease)) return count > 0;
        Lost outside = lost;
        if (outside != null && outside.frames == count && outside.framesLeft == count) outside.holds++;
        else lost = new Lost(count, outside);
        count = 0;
        return false;
    }

    /**
     * As {@link #isHeld()}, but asks the store about a lease in doubt: the machine may have been suspended, or only its wall
     * clock stepped. Throws as {@link LockLease#renew()} does if the store fails, and the hold goes on.
     */
    boolean isCertain() {
        if (!isHeld()) return false;
        try {
            if (!lease.isHeld()) lease.renew();
            return true;
        } catch (LeaseLostException e) {
            return isHeld();
        }
    }

    /** Ends one frame while there is no present hold. Returns whether it was the outermost frame of its hold. */
    boolean endLost() {
        Lost ending = lost;
        if (ending == null || --ending.framesLeft > 0) return false;
        ending.framesLeft = ending.frames;
        if (--ending.holds == 0) lost = ending.outside;
        return true;
    }
}
