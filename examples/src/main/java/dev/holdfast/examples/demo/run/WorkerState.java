package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.examples.demo.worker.FromWorker.PermitAcquired;
import dev.holdfast.examples.demo.worker.FromWorker.Waiting;
import dev.holdfast.examples.demo.worker.Gateway;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** One worker, as last reported. Guarded by the lock of {@link RunState}. */
final class WorkerState {

    final int worker;
    final long pid;
    final Tally tally = new Tally();

    /** The locks that its threads hold, by the number of the thread. They stay here if the worker dies: their leases go on. */
    final Map<Integer, Holding> holds = new TreeMap<>();

    /** Those of them whose loss was reported. */
    final Set<Holding> lost = new HashSet<>();

    final Map<Integer, Waiting> waits = new TreeMap<>();

    /** The same for the gateway's permits. A wait is the time of the request. */
    final Map<Integer, PermitAcquired> permits = new TreeMap<>();

    final Map<Integer, Long> permitWaits = new TreeMap<>();

    /** One of the states of {@link LiveState.Worker}. */
    String state = "starting";

    /** Whether its last message has been read. */
    boolean ended;

    /** When the process was last paused, or died. */
    long suspended = Long.MIN_VALUE;

    WorkerState(int worker, long pid) {
        this.worker = worker;
        this.pid = pid;
    }

    boolean isRunning() {
        return state.equals("running");
    }

    boolean wasPausedSince(long nanos) {
        return suspended >= nanos;
    }

    /** Renewals are not reported, so a lease is past its deadline only if the worker could not renew it. */
    boolean hasExpired(Holding hold, long now) {
        return now >= hold.until() && (wasPausedSince(hold.at() - hold.waited()) || lost.contains(hold));
    }

    boolean hasExpired(PermitAcquired permit, long now) {
        return now >= permit.until() && wasPausedSince(permit.requested());
    }

    /** Whether a later holder has reported first. The hold is then not shown; the verdict still checks it for overlaps. */
    boolean isSuperseded(Holding hold, long now, Map<String, LiveState.Holder> holders) {
        return !hasExpired(hold, now) && !holder(hold.thread()).equals(holders.get(hold.account()));
    }

    LiveState.Holder holder(int thread) {
        return new LiveState.Holder(worker, thread, state);
    }

    LiveState.Worker view(int size, long now, Map<String, LiveState.Holder> holders) {
        List<LiveState.Thread> views = IntStream.rangeClosed(1, size)
                .mapToObj(number -> ended ? idle(number) : thread(number, now, holders))
                .toList();
        return new LiveState.Worker(worker, pid, state, tally.totals(), views);
    }

    private LiveState.Thread thread(int thread, long now, Map<String, LiveState.Holder> holders) {
        if (holds.get(thread) instanceof Holding hold && !isSuperseded(hold, now, holders)) {
            String phase = hasExpired(hold, now) ? "expired" : "holding";
            String token = Long.toString(hold.token());
            return new LiveState.Thread(thread, phase, hold.account(), token, (now - hold.at()) / 1e9);
        }
        if (permits.get(thread) instanceof PermitAcquired permit) {
            String phase = hasExpired(permit, now) ? "expired" : "holding";
            return new LiveState.Thread(thread, phase, Gateway.NAME, null, (now - permit.at()) / 1e9);
        }
        if (waits.get(thread) instanceof Waiting wait) {
            return new LiveState.Thread(thread, "waiting", wait.account(), null, (now - wait.at()) / 1e9);
        }
        if (permitWaits.get(thread) instanceof Long since) {
            return new LiveState.Thread(thread, "waiting", Gateway.NAME, null, (now - since) / 1e9);
        }
        return idle(thread);
    }

    private static LiveState.Thread idle(int thread) {
        return new LiveState.Thread(thread, "idle", null, null, 0);
    }
}
