package dev.holdfast.redis.lettuce;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets an event loop look for work a moment longer before it sleeps. To wake a thread takes about as long as a command on a
 * near server, and a caller that waits for each reply has to wake the event loop twice for it.
 *
 * <p>The loop waits for two things in turn: a reply, and the next command. It polls for each only while that mostly comes soon.
 * So it does not poll for a server that is further away, nor for a caller that has other things to do. And it stops polling when
 * commands overlap: their threads need the processor.
 */
final class Polling implements SelectStrategy {

    /** How long to look for work before sleeping, in nanoseconds. */
    static final long LONGEST = 200_000;

    private static final FastThreadLocal<@Nullable Polling> OF_THIS_LOOP = new FastThreadLocal<>();

    /** Whether something was true in four of five recent cases. */
    private static final class Habit {

        private double share;

        void count(boolean seen) {
            share += ((seen ? 1 : 0) - share) / 64;
        }

        boolean holds() {
            return share > 0.8;
        }
    }

    private final LongSupplier nanoTime;
    private final Habit oneAtATime = new Habit();
    private final Habit repliesSoon = new Habit();
    private final Habit commandsSoon = new Habit();
    private boolean begun;
    private Habit next = repliesSoon;

    /** That of the present wait; null while the loop has work. */
    private @Nullable Habit awaited;

    private long waitingSince;

    /** Whether the loop was last told to look again. Otherwise it has slept or worked since, and its wait is over. */
    private boolean polls;

    Polling(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Tells the event loop that runs this of a reply.
     *
     * @param alone whether no other command was under way when that one was sent
     */
    static void replied(boolean alone) {
        Polling polling = OF_THIS_LOOP.get();
        if (polling == null) return;
        polling.oneAtATime.count(alone);
        polling.next = polling.commandsSoon;
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // lets a server on the same core run
    public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
        if (!begun) {
            begun = true;
            OF_THIS_LOOP.set(this);
        }
        long now = nanoTime.getAsLong();
        if (awaited != null && !polls) {
            awaited.count(now - waitingSince < LONGEST);
            awaited = null;
        }
        polls = false;
        if (hasTasks) {
            next = repliesSoon;
            return selectNow.get();
        }
        if (awaited == null) {
            awaited = next;
            next = repliesSoon;
            waitingSince = now;
        }
        if (!oneAtATime.holds() || !awaited.holds() || now - waitingSince >= LONGEST) return SELECT;
        int ready = selectNow.get();
        if (ready > 0) return ready;
        polls = true;
        Thread.yield();
        return CONTINUE;
    }
}
