package dev.holdfast.counter;

import dev.holdfast.counter.spi.Answer;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.counter.spi.Operation;
import dev.holdfast.counter.spi.Ticket;
import dev.holdfast.lock.internal.CallbackExecutors;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The calls that one command carries, linked in order of arrival: a run of additions, either plain or within bounds, or
 * one call of another kind.
 *
 * <p>A combined sum is correct for every caller only if no running sum leaves the 64-bit range. The command therefore
 * carries the lowest and the highest running sum too: with the value at its maximum, +5 and -5 must not pass as 0.
 */
final class Batch {

    /** Limit of running sums, so that the difference of two of them fits into a long. */
    private static final long LIMIT = (1L << 62) - 1;

    final Call<?> first;
    private Call<?> last;
    private int calls = 1;
    private long sum;
    private long lowest;
    private long highest;

    /** Set once the request has its number in an exactly-once session. */
    @Nullable
    Ticket ticket;

    /** The store of the last attempt, if a caller waits for copies. */
    private @Nullable CounterStore durable;

    /** Whether an earlier attempt with this ticket may have taken effect; since {@link #unknownSince}. */
    boolean unknown;

    long unknownSince;

    /** When the batch was sent first, by the engine's monotonic clock. */
    long sentAt;

    /** The first of the calls whose callers have to be notified of their results. */
    private @Nullable Call<?> settled;

    /** Those of them on which no thread is blocked. */
    private @Nullable Call<?> settledStages;

    private Batch(Call<?> first) {
        this.first = first;
        this.last = first;
    }

    /**
     * The longest run of calls at the head of a queue that one command can carry. The calls stay linked to the rest of
     * the queue until {@link #detach()}.
     *
     * @param value the counter's value if known, to stop before a sum that would probably be refused. If the first call
     *     alone would be refused, the limit is ignored, because one refusal may answer many calls
     */
    static Batch combine(Call<?> head, @Nullable Long value) {
        Batch batch = new Batch(head);
        if (head instanceof BoundedCall bounded) return batch.run(bounded);
        if (!(head.operation instanceof Operation.Add add)) return batch;
        batch.include(add.delta());
        Long room = value == null || overflows(value, add.delta()) ? null : value;
        Call<?> next = head.next;
        while (next != null && next.operation instanceof Operation.Add more && batch.admits(next, more.delta(), room)) {
            batch.include(more.delta());
            batch.append(next);
            next = next.next;
        }
        return batch;
    }

    private Batch run(BoundedCall bounded) {
        while (calls < BoundedCall.LONGEST_RUN && last.next instanceof BoundedCall next && next.canJoin(bounded))
            append(next);
        return this;
    }

    /** The calls at the head of a queue that have waited for longer than the patience; null if there are none. */
    static @Nullable Batch expired(Call<?> head, long now, long patience) {
        if (now - head.arrivedAt <= patience) return null;
        Batch batch = new Batch(head);
        for (Call<?> next = head.next; next != null && now - next.arrivedAt > patience; next = next.next)
            batch.append(next);
        return batch;
    }

    private void append(Call<?> call) {
        last = call;
        calls++;
    }

    private void include(long delta) {
        sum += delta;
        if (sum < lowest) lowest = sum;
        if (sum > highest) highest = sum;
    }

    private boolean admits(Call<?> next, long delta, @Nullable Long value) {
        if (!isSummable(sum) || !isSummable(delta)) return false;
        long running = sum + delta;
        return isSummable(running)
                && (value == null || !overflows(value, running))
                && (next.options == first.options || next.options.equals(first.options));
    }

    private static boolean isSummable(long number) {
        return number >= -LIMIT && number <= LIMIT;
    }

    private static boolean overflows(long value, long delta) {
        long result = value + delta;
        return ((value ^ result) & (delta ^ result)) < 0;
    }

    /** Unlinks the calls from their queue, and returns the rest of the queue. */
    @Nullable
    Call<?> detach() {
        Call<?> rest = last.next;
        last.next = null;
        return rest;
    }

    /** Puts all calls back at the head of the queue. */
    Call<?> prependTo(@Nullable Call<?> rest) {
        last.next = rest;
        return first;
    }

    Operation operation() {
        if (calls == 1) return first.operation;
        return first instanceof BoundedCall bounded ? bounded.run(calls) : new Operation.Add(sum, lowest, highest);
    }

    boolean changes() {
        return first.operation.changes();
    }

    /** The store for the next attempt. Valid after {@link #detach()}. */
    CounterStore store(CounterStore usual) {
        Securing securing = securing();
        if (securing == null) return usual;
        durable = securing.store();
        return durable;
    }

    /** Begins the wait for the copies of the last attempt, if a caller needs them. */
    void secure() {
        if (durable == null) return;
        CompletionStage<Void> copied = securing().copied(durable);
        for (Call<?> call = first; call != null; call = call.next) call.copied = copied;
    }

    /** All calls have the same options, but the flush of a buffered counter ignores their durability. */
    private @Nullable Securing securing() {
        if (first.options.durability().isEmpty()) return null;
        for (Call<?> call = first; call != null; call = call.next) if (call.securing != null) return call.securing;
        return null;
    }

    CounterOptions options() {
        return first.options;
    }

    /** Whether the order of these calls among all others cannot be observed. Valid after {@link #detach()}. */
    boolean allReorderable() {
        return last.allReorderable;
    }

    int calls() {
        return calls;
    }

    /** Sets each call's own result, worked out from the value after the sum. */
    void done(Answer.Done answer) {
        settled = first;
        if (calls == 1) {
            first.answer(answer);
            return;
        }
        long running = answer.value() - sum;
        for (Call<?> call = first; call != null; call = call.next) {
            running += delta(call);
            call.answer(new Answer.Done(running, true));
        }
    }

    /** Sets the result of each addition within bounds; for a read, the value. */
    void within(Answer.Within answer) {
        if (!(first instanceof BoundedCall)) {
            done(new Answer.Done(answer.before(), true));
            return;
        }
        settled = first;
        long value = answer.before();
        Call<?> call = first;
        while (call instanceof BoundedCall bounded) {
            value = bounded.settle(value, answer.reserved());
            call = bounded.next;
        }
    }

    /**
     * Fails the calls at the head that the counter's value cannot take, as would have happened to each of them alone.
     * The others were not done: they return to the head of the queue, which is the result.
     */
    @Nullable
    Call<?> overflow(String name, long value, @Nullable Call<?> queue) {
        last.next = queue;
        Call<?> refused = null;
        Call<?> call = first;
        while (call != null && call != queue && (calls == 1 || overflows(value, delta(call)))) {
            call.fail(new CounterOverflowException(name, delta(call), value));
            refused = call;
            call = call.next;
        }
        if (refused == null) return first;
        refused.next = null;
        settled = first;
        return call;
    }

    private static long delta(Call<?> addition) {
        return ((Operation.Add) addition.operation).delta();
    }

    /** Fails every call. */
    void fail(Throwable failure) {
        settled = first;
        for (Call<?> call = first; call != null; call = call.next) call.fail(failure);
    }

    /** Wakes the callers that are blocked, and completes the stages of the others in one task of {@code callbacks}. */
    void notifyCallers(Executor callbacks) {
        Call<?> call = settled;
        // Allocated before the calls are unlinked.
        Runnable completion = () -> deliver(settledStages);
        settled = null;
        Call<?> blocked = null;
        Call<?> stages = null;
        Call<?> lastStage = null;
        while (call != null) {
            Call<?> next = call.next;
            if (call.blocking) {
                // The newest is woken first, which takes less processor time.
                call.next = blocked;
                blocked = call;
            } else {
                call.next = null;
                if (lastStage == null) stages = call;
                else lastStage.next = call;
                lastStage = call;
            }
            call = next;
        }
        deliver(blocked);
        if (stages == null) return;
        settledStages = stages;
        // An executor that throws may still run the task: completing a future twice is harmless.
        CallbackExecutors.run(callbacks, completion);
    }

    private static void deliver(@Nullable Call<?> head) {
        Call<?> call = head;
        while (call != null) {
            Call<?> next = call.next;
            // Otherwise a caller that keeps its future would keep those of all others in memory.
            call.next = null;
            call.deliver();
            call = next;
        }
    }
}
