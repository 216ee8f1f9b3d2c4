package dev.holdfast.counter;

import dev.holdfast.counter.spi.Answer;
import dev.holdfast.counter.spi.Operation;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free queue for calls from any number of threads, emptied by one driver. It is a stack that the driver takes as
 * a whole and reverses.
 *
 * <pre>
 *   EMPTY   --offer-->      calls
 *   calls   --offer-->      calls
 *   calls   --drain-->      EMPTY
 *   calls   --takeUpTo-->   EMPTY     not by the driver
 *   EMPTY   --close-->      CLOSED    the driver leaves; offers are rejected
 *   any     --abandon-->    CLOSED    the driver has failed
 * </pre>
 */
final class Inbox {

    /** The result of an offer. */
    enum Offer {
        /** The driver will send the call. */
        QUEUED,
        /** Too many calls are waiting. */
        FULL,
        /** The driver has left. */
        CLOSED
    }

    private static final Call<?> EMPTY = marker();
    private static final Call<?> CLOSED = marker();

    private final AtomicReference<Call<?>> top = new AtomicReference<>(EMPTY);

    Offer offer(Call<?> call, int limit) {
        while (true) {
            Call<?> head = top.get();
            Call<?> last = head == EMPTY || head == CLOSED ? null : head;
            if (last != null && last.depth >= limit) return Offer.FULL;
            // Also if rejected: it must not stay linked to calls that another attempt found here.
            call.standBehind(last);
            if (head == CLOSED) return Offer.CLOSED;
            if (top.compareAndSet(head, call)) return Offer.QUEUED;
        }
    }

    /** Takes all calls, in order of arrival, without cancelled ones; null if there are none. */
    @Nullable
    Call<?> drain() {
        if (top.get() == EMPTY) return null;
        Call<?> last = top.getAndSet(EMPTY);
        return last == EMPTY ? null : reversed(last);
    }

    /**
     * Takes all calls up to {@code last}, as {@link #drain} does; null if {@code last} is no longer the newest call.
     */
    @Nullable
    Call<?> takeUpTo(Call<?> last) {
        return top.compareAndSet(last, EMPTY) ? reversed(last) : null;
    }

    private static @Nullable Call<?> reversed(Call<?> last) {
        Call<?> call = last;
        Call<?> reversed = null;
        while (call != null) {
            Call<?> previous = call.next;
            boolean cancelled = call.isDone();
            call.next = cancelled ? null : reversed;
            if (!cancelled) reversed = call;
            call = previous;
        }
        return reversed;
    }

    /** Whether no call waits for the driver at this moment. */
    boolean isEmpty() {
        return top.get() == EMPTY;
    }

    /** Rejects all further offers, unless a call is waiting. */
    boolean close() {
        return top.compareAndSet(EMPTY, CLOSED);
    }

    /** Rejects all further offers, and returns the calls that wait, newest first. */
    @Nullable
    Call<?> abandon() {
        Call<?> last = top.getAndSet(CLOSED);
        return last == EMPTY || last == CLOSED ? null : last;
    }

    /** A state in the position of a call. It is never sent. */
    private static Call<?> marker() {
        return new Call<>(CounterOptions.defaults(), false, 0, new Operation.Get(), Answer.Done::value);
    }
}
