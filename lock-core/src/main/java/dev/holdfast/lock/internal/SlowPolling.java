package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * The agreement between the engine and this library's stores that lets waiters far back in a queue poll slowly.
 *
 * <p>Only the first {@link #FRONT} waiters have to notice that a name is free. A store marks its busy reply to any other waiter,
 * and sends {@link dev.holdfast.lock.spi.GrantListener#isNext} when that waiter moves up to the front. A store does not mark the
 * reply to a request that had to grant the name or remove a dead waiter: the front may not be polling, so this waiter does.
 *
 * <p>The scripts' side is in {@code waiter_front.lua}.
 */
public final class SlowPolling {

    /** How many waiters of a name poll at least once a second. */
    public static final int FRONT = 8;

    /** The mark, in place of {@link Reply.Busy#time()}: the released record cannot get another component. */
    public static final long MARK = -1;

    private static final long SHORTEST_FIRST = Duration.ofSeconds(1).toNanos();
    private static final long SHORTEST = Duration.ofSeconds(5).toNanos();

    /** Less than the 6 s of silence after which stores, and the scripts of released clients, pass a waiter over. */
    private static final long LONGEST = Duration.ofMillis(5600).toNanos();

    private SlowPolling() {}

    /** Whether the waiter that got this reply may poll slowly. */
    public static boolean isAllowedBy(Reply.Busy busy) {
        return busy.time() == MARK;
    }

    /**
     * When the next poll is due, on the clock of {@code sent}. The jitter is a hash, so that tests in virtual time repeat.
     *
     * @param sent when the last request was sent, in nanoseconds
     * @param isFirst whether this is the first slow poll, whose wider jitter spreads waiters that arrived together
     */
    public static long nextPoll(OwnerId owner, long sent, boolean isFirst) {
        return sent
                + new SplittableRandom(owner.hashCode() + sent).nextLong(isFirst ? SHORTEST_FIRST : SHORTEST, LONGEST);
    }
}
