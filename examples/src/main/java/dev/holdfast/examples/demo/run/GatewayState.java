package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.run.LiveState.Caller;
import dev.holdfast.examples.demo.run.LiveState.Holder;
import dev.holdfast.examples.demo.worker.FromWorker;
import dev.holdfast.examples.demo.worker.FromWorker.PermitAcquired;
import dev.holdfast.examples.demo.worker.FromWorker.PermitReleased;
import dev.holdfast.examples.demo.worker.FromWorker.PermitRequested;
import dev.holdfast.examples.demo.worker.Gateway;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The calls of the gateway, and the holders and waiters of its semaphore. Guarded by the lock of {@link RunState}. */
final class GatewayState {

    private final List<Hold> calls = new ArrayList<>();

    /** Applies a message, if it is about a permit. */
    void received(WorkerState worker, FromWorker message) {
        if (message instanceof PermitRequested request) {
            worker.permitWaits.put(request.thread(), request.at());
        } else if (message instanceof PermitAcquired permit) {
            worker.permitWaits.remove(permit.thread());
            worker.permits.put(permit.thread(), permit);
        } else if (message instanceof PermitReleased release) {
            PermitAcquired permit = worker.permits.remove(release.thread());
            if (permit == null) throw new IllegalArgumentException("worker " + worker.worker + " holds no permit");
            end(worker, permit, release.at(), release.held());
        }
    }

    /** The worker's process has ended, and with it its calls. */
    void ended(WorkerState worker, long now) {
        worker.permits.values().forEach(permit -> end(worker, permit, now, false));
    }

    private void end(WorkerState worker, PermitAcquired permit, long at, boolean held) {
        long expired = held ? at : Math.min(at, permit.until());
        boolean paused = worker.wasPausedSince(permit.requested());
        calls.add(new Hold("", Gateway.NAME, 0, worker.worker, permit.thread(), permit.at(), at, expired, paused));
    }

    /** The holds of permits that have ended. */
    List<Hold> calls() {
        return List.copyOf(calls);
    }

    LiveState.Semaphore view(List<WorkerState> workers, long now) {
        List<Holder> holders = new ArrayList<>();
        List<Holder> expired = new ArrayList<>();
        Map<Caller, Long> waiting = new HashMap<>();
        for (WorkerState worker : workers) {
            worker.permits.forEach((thread, permit) -> {
                if (!worker.hasExpired(permit, now)) holders.add(worker.holder(thread));
                else if (!worker.ended) expired.add(worker.holder(thread));
            });
            if (worker.isRunning()) {
                worker.permitWaits.forEach((thread, since) -> waiting.put(new Caller(worker.worker, thread), since));
            }
        }
        List<Caller> waiters = waiting.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
        return new LiveState.Semaphore(Gateway.NAME, Gateway.PERMITS, calls.size(), holders, expired, waiters);
    }
}
