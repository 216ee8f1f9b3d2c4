package dev.holdfast.counter.id;

import dev.holdfast.counter.Counters;
import dev.holdfast.counter.SettingsMismatchException;
import dev.holdfast.counter.UnexpectedValueException;
import dev.holdfast.counter.internal.Continuity;
import dev.holdfast.counter.spi.IdStore;
import dev.holdfast.counter.spi.Steps;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.Mutex;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Returns ids from leased blocks.
 *
 * <p><b>Fast path.</b> The current block serves callers without a lock. Later blocks wait in {@link #ready}, in order.
 *
 * <p><b>Order.</b> Ids must grow. A block that arrives after one from a later lease is therefore dropped. No lease asks
 * for ids below those that have arrived, because a store that lost its data would return them again.
 *
 * <p><b>Waiting callers</b> found the current block used up and queue under the lock. Invariant: while any caller
 * queues, the current block is used up and no block is ready, so no caller is overtaken.
 *
 * <p>Blocks are leased only because of a call: an unused sequence sends nothing to the store.
 */
final class LeasedIds implements IdSequence {

    /** How long no block is leased ahead of need after a lease failed. */
    private static final long PAUSE = Duration.ofMillis(100).toNanos();

    private final Steps steps;
    private final IdStore store;
    private final String name;
    private final IdOptions options;

    private volatile Block current = Block.SPENT;

    /**
     * Whether another block is ready or on its way, or a lease has just failed, so that leasing ahead is not needed or
     * not useful.
     */
    private volatile boolean nextBlockCovered;

    private final ReentrantLock lock = new Mutex();
    private final Deque<Block> ready = new ArrayDeque<>();
    private final Deque<CompletableFuture<Long>> waiting = new ArrayDeque<>();
    private int leases;

    /** Leases to send when the lock is free; included in {@link #leases}. */
    private int plannedLeases;

    private boolean pausing;

    /** The end of the highest block that arrived, exclusive. Written under the lock. */
    private volatile long highest;

    LeasedIds(Counters counters, String name, IdOptions options) {
        this.steps = counters.steps();
        this.store = counters.store().ids();
        this.name = name;
        this.options = options;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public IdOptions options() {
        return options;
    }

    @Override
    public long next() {
        Block block = current;
        long taken = block.take();
        if (taken < block.mark) return block.first + taken;
        if (taken < block.size) {
            leaseAhead();
            return block.first + taken;
        }
        return steps.await(queued());
    }

    @Override
    public CompletionStage<Long> nextAsync() {
        Block block = current;
        long taken = block.take();
        if (taken >= block.size) return steps.async(queued());
        if (taken >= block.mark) leaseAhead();
        return CompletableFuture.completedFuture(block.first + taken);
    }

    @Override
    public String toString() {
        return "id sequence \"" + name + '"';
    }

    private void leaseAhead() {
        if (nextBlockCovered) return;
        change(actions -> {
            if (!pausing && leases == 0 && ready.isEmpty()) planLeases(1);
        });
    }

    private CompletableFuture<Long> queued() {
        CompletableFuture<Long> caller = new CompletableFuture<>();
        change(actions -> waiting.add(caller));
        return caller;
    }

    /**
     * Runs a step under the lock and then serves waiting callers. New leases are sent and callers completed after the
     * lock is free.
     */
    private void change(Consumer<List<Runnable>> step) {
        List<Runnable> actions = new ArrayList<>();
        int toSend;
        lock.lock();
        try {
            step.accept(actions);
            serve(actions);
            if (!waiting.isEmpty()) planLeases(desiredLeases() - leases);
            nextBlockCovered = pausing || leases > 0 || !ready.isEmpty();
            toSend = plannedLeases;
            plannedLeases = 0;
        } finally {
            lock.unlock();
        }
        actions.forEach(Runnable::run);
        for (int i = 0; i < toSend; i++) lease();
    }

    private void planLeases(int more) {
        if (more <= 0) return;
        leases += more;
        plannedLeases += more;
    }

    private void serve(List<Runnable> actions) {
        while (!waiting.isEmpty()) {
            Block block = current;
            long taken = block.take();
            if (taken < block.size) {
                CompletableFuture<Long> first = waiting.remove();
                actions.add(() -> first.complete(block.first + taken));
            } else if (ready.isEmpty()) {
                return;
            } else {
                current = ready.remove();
            }
        }
    }

    /**
     * How many leases should be under way while callers wait: two if the low-water mark was missed, or if one block is
     * not enough.
     */
    private int desiredLeases() {
        return options.lowWater() > 0 || waiting.size() > options.block() ? 2 : 1;
    }

    private void lease() {
        steps.repeatable(toString(), this::requestBlock)
                .whenComplete((block, failure) -> change(actions -> {
                    leases--;
                    if (failure == null) arrived(block);
                    else failed(asUnavailable(Steps.cause(failure)), actions);
                }));
    }

    private CompletionStage<Block> requestBlock() {
        Continuity asked = Continuity.sinceNow(steps.time());
        return store.lease(name, options.mode(), options.block(), Math.max(highest, options.first()))
                .thenApply(reply -> block(reply, asked));
    }

    private Block block(IdStore.Reply reply, Continuity asked) {
        if (reply instanceof IdStore.Block block)
            return new Block(block.first(), block.size(), options.lowWater(), asked);
        if (reply instanceof IdStore.OtherMode other)
            throw new SettingsMismatchException(
                    toString(), IdOptions.describe(options.mode()), IdOptions.describe(other.mode()));
        if (reply instanceof IdStore.Odd odd) throw new UnexpectedValueException(toString(), odd.found());
        throw new IdsExhaustedException(name, null);
    }

    /** A lease with an unknown outcome only leaves a gap, so to the caller the store was unavailable. */
    private static Throwable asUnavailable(Throwable failure) {
        return failure instanceof OutcomeUnknownException
                ? BackendUnavailableException.transientFailure(failure.getMessage(), failure)
                : failure;
    }

    private void arrived(Block block) {
        if (block.first < highest) return;
        highest = block.first + block.size;
        ready.add(block);
    }

    /**
     * Fails all waiting callers even if another lease is under way: leases that fail one after the other could keep a
     * caller waiting for ever.
     */
    private void failed(Throwable failure, List<Runnable> actions) {
        for (CompletableFuture<Long> caller : waiting) actions.add(() -> caller.completeExceptionally(failure));
        waiting.clear();
        if (pausing) return;
        pausing = true;
        steps.time().schedule(PAUSE, () -> change(ended -> pausing = false));
    }
}
