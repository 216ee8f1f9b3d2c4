package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.Gate;
import dev.holdfast.bench.subject.Library;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/**
 * Threads that compete for one lock with those of other JVMs.
 *
 * @param jvm the number of this JVM
 * @param heldMillis how long each hold lasts
 * @param separate whether each thread has a lock of its own instead
 */
record Contention(String name, int jvm, int threads, long heldMillis, long millis, boolean separate)
        implements ChildMain.Request, ChildMain.Task {

    private static final long OVERSLEPT_NANOS = 150_000;

    Contention(String name, int jvm, int threads, long heldMillis, long millis) {
        this(name, jvm, threads, heldMillis, millis, false);
    }

    @Override
    public List<TimedHold> run(Library library, String uri) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        List<Callable<List<TimedHold>>> all = new ArrayList<>();
        for (int thread = 0; thread < threads; thread++) {
            int number = thread;
            Gate gate = library.lock(separate ? name + "-" + thread : name);
            all.add(() -> hold(gate, number));
        }
        List<TimedHold> holds = new ArrayList<>();
        for (Future<List<TimedHold>> result : pool.invokeAll(all)) holds.addAll(result.get());
        pool.shutdown();
        return holds;
    }

    private List<TimedHold> hold(Gate gate, int thread) throws Exception {
        List<TimedHold> holds = new ArrayList<>();
        long end = System.nanoTime() + millis * 1_000_000;
        for (long requested = System.nanoTime(); requested < end; requested = System.nanoTime()) {
            Gate.Held hold = gate.acquire();
            long acquired = System.nanoTime();
            if (heldMillis > 0) waitUntil(acquired + heldMillis * 1_000_000);
            long released = System.nanoTime();
            hold.release();
            holds.add(new TimedHold(requested, acquired, released, jvm, thread));
        }
        return holds;
    }

    /**
     * Parks for most of the time and then spins: parking alone ends about 0.1 ms late, which would add to the result of
     * every library.
     */
    private static void waitUntil(long until) {
        for (long left = until - System.nanoTime(); left > 0; left = until - System.nanoTime()) {
            if (left > OVERSLEPT_NANOS) LockSupport.parkNanos(left - OVERSLEPT_NANOS);
            else Thread.onSpinWait();
        }
    }
}
