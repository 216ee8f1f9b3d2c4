package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.examples.demo.worker.FromWorker.Waiting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import java.util.stream.IntStream;

/** One worker, as last reported. Guarded by the lock of {@link RunState}. */
final class WorkerState {

    final int worker;
    final long pid;
    final Tally tally = new Tally();

    /** What its threads hold and wait for, by the number of the thread. */
    final Map<Integer, Holding> holds = new TreeMap<>();

    final Map<Integer, Waiting> waits = new TreeMap<>();

    /** Starting, running, paused, killed or done. */
    String state = "starting";

    /** When the demo last suspended the process, to pause or to kill it. */
    long suspended = Long.MIN_VALUE;

    WorkerState(int worker, long pid) {
        this.worker = worker;
        this.pid = pid;
    }

    boolean wasPausedSince(long nanos) {
        return suspended >= nanos;
    }

    /** @param seconds converts a time of a worker to seconds since the run began */
    LiveState.Worker view(int size, LongToDoubleFunction seconds) {
        List<LiveState.Thread> views = IntStream.rangeClosed(1, size)
                .mapToObj(number -> thread(number, seconds))
                .toList();
        return new LiveState.Worker(worker, pid, state, tally.totals(), views);
    }

    private LiveState.Thread thread(int thread, LongToDoubleFunction seconds) {
        Holding held = holds.get(thread);
        Waiting wanted = waits.get(thread);
        if (held != null) {
            String token = Long.toString(held.token());
            double since = seconds.applyAsDouble(held.at());
            return new LiveState.Thread(
                    thread, "holding", held.account(), token, since, seconds.applyAsDouble(held.until()));
        }
        if (wanted != null) {
            double since = seconds.applyAsDouble(wanted.at());
            return new LiveState.Thread(thread, "waiting", wanted.account(), null, since, 0);
        }
        return new LiveState.Thread(thread, "idle", null, null, 0, 0);
    }
}
