package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.Action;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Starts operations without waiting for them, up to a maximum number in flight. */
final class AsyncAction implements Action {

    private static final int BATCH = 64;

    private final Semaphore permits;
    private final int inFlight;
    private final int together;
    private final Supplier<CompletionStage<?>> operation;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /** @param together how many start at once, when there is room for all of them: 1, or more for fast operations */
    AsyncAction(int inFlight, int together, Supplier<CompletionStage<?>> operation) {
        this.permits = new Semaphore(inFlight);
        this.inFlight = inFlight;
        this.together = together;
        this.operation = operation;
    }

    @Override
    public void run() throws Exception {
        for (int started = 0; started < BATCH; started += together) {
            permits.acquire(together);
            for (int i = 0; i < together; i++) operation.get().whenComplete(this::done);
        }
    }

    private void done(Object result, Throwable failed) {
        if (failed != null) failure.set(failed);
        permits.release();
    }

    @Override
    public int operations() {
        return BATCH;
    }

    @Override
    public void finish() throws Exception {
        permits.acquire(inFlight);
        permits.release(inFlight);
        Throwable failed = failure.get();
        if (failed != null) throw new IllegalStateException("an operation failed", failed);
    }
}
