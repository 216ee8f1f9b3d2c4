package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.run.LiveState.Caller;
import dev.holdfast.examples.demo.worker.FromWorker;
import dev.holdfast.examples.demo.worker.FromWorker.PermitAcquired;
import dev.holdfast.examples.demo.worker.FromWorker.PermitReleased;
import dev.holdfast.examples.demo.worker.FromWorker.PermitRequested;
import dev.holdfast.examples.demo.worker.Gateway;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The holders and waiters of the gateway's semaphore, as last reported. Guarded by the lock of {@link RunState}. */
final class GatewayState {

    private final Set<Caller> waiters = new LinkedHashSet<>();
    private final Map<Caller, PermitAcquired> holders = new LinkedHashMap<>();
    private final List<Hold> calls = new ArrayList<>();

    /** Applies a message, if it is about a permit. */
    void received(WorkerState worker, FromWorker message) {
        if (message instanceof PermitRequested request) {
            waiters.add(new Caller(worker.worker, request.thread()));
        } else if (message instanceof PermitAcquired permit) {
            Caller caller = new Caller(worker.worker, permit.thread());
            waiters.remove(caller);
            holders.put(caller, permit);
        } else if (message instanceof PermitReleased release) {
            end(worker, release.thread(), release.at(), release.held());
        }
    }

    /** The worker's process has ended, and with it its calls. */
    void ended(WorkerState worker, long now) {
        waiters.removeIf(caller -> caller.worker() == worker.worker);
        for (Caller caller : List.copyOf(holders.keySet())) {
            if (caller.worker() == worker.worker) end(worker, caller.thread(), now, false);
        }
    }

    private void end(WorkerState worker, int thread, long at, boolean held) {
        PermitAcquired permit = holders.remove(new Caller(worker.worker, thread));
        if (permit == null) throw new IllegalArgumentException("worker " + worker.worker + " holds no permit");
        long expired = held ? at : Math.min(at, permit.until());
        boolean paused = worker.wasPausedSince(permit.requested());
        calls.add(new Hold("", Gateway.NAME, 0, worker.worker, thread, permit.at(), at, expired, paused));
    }

    /** The holds of permits that have ended. */
    List<Hold> calls() {
        return List.copyOf(calls);
    }

    LiveState.Semaphore view() {
        return new LiveState.Semaphore(
                Gateway.NAME, Gateway.PERMITS, calls.size(), List.copyOf(holders.keySet()), List.copyOf(waiters));
    }
}
