package dev.holdfast.counter;

import dev.holdfast.lock.internal.Mutex;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A sum that many threads add to at the same time. Each adds to the stripe selected by its thread id, without a lock
 * and without an allocation, as {@link java.util.concurrent.atomic.LongAdder} does (Lea, "Striped64"). There are two
 * differences: no carry is lost, because a stripe that grows large is moved to an exact remainder; and the sum can be
 * closed such that each addition is either included or rejected. Neither can be had from a {@code LongAdder}, whose sum
 * wraps around and does not tell whether an addition came before a certain moment.
 *
 * <pre>
 *   |stripe| up to 2^61     open
 *   stripe from 2^62 up     closed: an addition that finds this has changed no sum
 * </pre>
 *
 * Steps are at most 2^40, so that not even a million threads together can move a stripe from one range into the other
 * unnoticed.
 */
final class StripedSum {

    private static final VarHandle STRIPES = MethodHandles.arrayElementVarHandle(long[].class);

    /** Two cache lines, because processors fetch them in pairs. */
    private static final int PADDING = 16;

    private static final long LARGEST_STEP = 1L << 40;
    private static final long FULL = 1L << 60;
    private static final long CLOSED_FROM = 1L << 62;
    private static final long CLOSED = CLOSED_FROM + (1L << 61);

    private final int mask = mask(Runtime.getRuntime().availableProcessors());
    private final long[] stripes = new long[(mask + 2) * PADDING];
    private final int notice;
    private final ReentrantLock lock = new Mutex();
    private BigInteger remainder = BigInteger.ZERO;
    private boolean closed;

    /** @param notice {@link #add} returns true at least each time the sum has moved by this amount; positive */
    StripedSum(long notice) {
        this.notice = Math.min(60, 63 - Long.numberOfLeadingZeros(Math.max(1, notice / (mask + 1))));
    }

    /** Several stripes for each processor, because threads may collide on one. */
    private static int mask(int processors) {
        return Math.max(8, Integer.highestOneBit(Math.min(processors, 64) * 4)) - 1;
    }

    /** Adds, and returns whether the caller should check the {@link #sum}. */
    boolean add(long delta) {
        if (delta > LARGEST_STEP || delta < -LARGEST_STEP) return addLarge(delta);
        // Thread ids are consecutive, so the threads of one pool use different stripes.
        int stripe = (((int) Thread.currentThread().threadId() & mask) + 1) * PADDING;
        long before = (long) STRIPES.getAndAdd(stripes, stripe, delta);
        if (before >= CLOSED_FROM) throw refuse(stripe);
        long after = before + delta;
        return before >> notice != after >> notice && spillIfLarge(stripe, after);
    }

    private boolean spillIfLarge(int stripe, long after) {
        if (after > FULL || after < -FULL) unlessClosed(() -> remainder = remainder.add(exchange(stripe, 0)));
        return true;
    }

    private IllegalStateException refuse(int stripe) {
        STRIPES.setVolatile(stripes, stripe, CLOSED);
        return closedFailure();
    }

    private static IllegalStateException closedFailure() {
        return new IllegalStateException("the buffered counter is closed");
    }

    private boolean addLarge(long delta) {
        lock.lock();
        try {
            if (closed) throw closedFailure();
            remainder = remainder.add(BigInteger.valueOf(delta));
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** The amount added and not yet taken. */
    BigInteger sum() {
        return unlessClosed(() -> {
            BigInteger sum = remainder;
            for (int i = 0; i <= mask; i++)
                sum = sum.add(BigInteger.valueOf((long) STRIPES.getVolatile(stripes, (i + 1) * PADDING)));
            return sum;
        });
    }

    /** Takes everything that was added before this call. */
    BigInteger take() {
        return unlessClosed(() -> drain(0));
    }

    /** Takes everything and rejects later additions. */
    BigInteger close() {
        return unlessClosed(() -> {
            closed = true;
            return drain(CLOSED);
        });
    }

    private BigInteger drain(long replacement) {
        BigInteger taken = remainder;
        remainder = BigInteger.ZERO;
        for (int i = 0; i <= mask; i++) taken = taken.add(exchange((i + 1) * PADDING, replacement));
        return taken;
    }

    private BigInteger exchange(int stripe, long replacement) {
        return BigInteger.valueOf((long) STRIPES.getAndSet(stripes, stripe, replacement));
    }

    /** Runs a step under the lock. Returns 0 instead if the sum is closed: then the stripes hold no sums. */
    private BigInteger unlessClosed(Supplier<BigInteger> step) {
        lock.lock();
        try {
            return closed ? BigInteger.ZERO : step.get();
        } finally {
            lock.unlock();
        }
    }
}
