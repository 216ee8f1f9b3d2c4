package dev.holdfast.bench.trial;

import com.sun.management.ThreadMXBean;
import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Action;
import dev.holdfast.bench.subject.Library;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** Threads that repeat what they do for some time. Hundreds of threads are always virtual. */
public final class Load implements Trial {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int MANY = 200;

    /** More threads share one histogram, which would otherwise fill the heap and the processor's caches. */
    private static final int MOST_HISTOGRAMS = 1_000;

    private static final long LONGEST_NANOS = 100_000_000_000L;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Starting threads would take much of a slice. */
    private static final ExecutorService SLICE_THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "bench-slice");
        thread.setDaemon(true);
        return thread;
    });

    private record Worker(Action action, Histogram latencies) {

        /**
         * Returns the number of operations. Reads the clock once for each run, because a reading costs as much as a fast
         * operation.
         */
        long repeat(long nanos) throws Exception {
            long runs = 0;
            long begin = System.nanoTime();
            long last = begin;
            while (last - begin < nanos) {
                action.run();
                long now = System.nanoTime();
                latencies.recordValue(Math.min(now - last, LONGEST_NANOS));
                last = now;
                runs++;
            }
            action.finish();
            return runs * action.operations();
        }
    }

    private final List<Action> actions;
    private final Meter meter;
    private final boolean areVirtual;

    /** Each action runs in a thread of its own. */
    Load(List<Action> actions, Meter meter) {
        this(actions, meter, false);
    }

    private Load(List<Action> actions, Meter meter, boolean areVirtual) {
        this.actions = actions;
        this.meter = meter;
        this.areVirtual = areVirtual;
    }

    /** Threads that share one client. */
    public static Trial.Opening of(int threads, Operation operation) {
        return of(threads, areVirtual(threads), operation);
    }

    /** Virtual threads that share one client. */
    static Trial.Opening virtual(int threads, Operation operation) {
        return of(threads, true, operation);
    }

    private static Trial.Opening of(int threads, boolean areVirtual, Operation operation) {
        return (subject, context) -> {
            Library library = context.connect(subject);
            String name = context.name();
            List<Action> actions = new ArrayList<>();
            for (int thread = 0; thread < threads; thread++) actions.add(operation.of(library, name, thread));
            return new Load(actions, context.meter(), areVirtual);
        };
    }

    @Override
    public Sample run(Duration time) throws Exception {
        // Two digits only, because each of a thousand threads has a histogram.
        Histogram latencies = new AtomicHistogram(LONGEST_NANOS, 2);
        boolean isShared = actions.size() > MOST_HISTOGRAMS;
        List<Worker> workers = actions.stream()
                .map(action -> new Worker(action, isShared ? latencies : new Histogram(LONGEST_NANOS, 2)))
                .toList();
        CountDownLatch start = new CountDownLatch(1);
        ExecutorService threads =
                areVirtual ? Executors.newVirtualThreadPerTaskExecutor() : Executors.newCachedThreadPool();
        try {
            List<Future<Long>> running = new ArrayList<>();
            for (Worker worker : workers) {
                running.add(threads.submit(() -> {
                    start.await();
                    return worker.repeat(time.toNanos());
                }));
            }
            Meter.Reading before = meter.read();
            long allocated = allocatedBytes();
            start.countDown();
            long begin = System.nanoTime();
            LongSummaryStatistics operations = new LongSummaryStatistics();
            for (Future<Long> each : running) operations.accept(await(each, time));
            double seconds = (System.nanoTime() - begin) / 1e9;
            // While the threads live: the JVM forgets what ended ones have allocated.
            allocated = allocatedBytes() - allocated;
            Meter.Reading after = meter.read();
            if (!isShared) workers.forEach(worker -> latencies.add(worker.latencies()));
            long sum = operations.getSum();
            Sample sample = new Sample().with(Metric.THROUGHPUT, sum / seconds);
            // The time of many operations is nobody's latency.
            if (actions.get(0).operations() == 1) sample.withLatencies(latencies);
            if (allocated > 0) sample.with(Metric.ALLOCATED, (double) allocated / Math.max(1, sum));
            if (workers.size() > 1) {
                sample.with(Metric.SHARE, (double) operations.getMax() / Math.max(1, operations.getMin()));
            }
            return after.costs(before, sum, sample);
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public Slices.Count count(Duration time) throws Exception {
        long begin = System.nanoTime();
        List<Future<Long>> running = actions.stream()
                .map(action -> SLICE_THREADS.submit(() -> repeat(action, begin + time.toNanos())))
                .toList();
        long operations = 0;
        for (Future<Long> each : running) operations += await(each, time);
        return new Slices.Count(operations, System.nanoTime() - begin);
    }

    /** Runs an action at least once, and returns the number of operations. */
    private static long repeat(Action action, long end) throws Exception {
        long runs = 0;
        do {
            action.run();
            runs++;
        } while (System.nanoTime() - end < 0);
        action.finish();
        return runs * action.operations();
    }

    /** Limits the wait, because some library may never grant the lock to a waiter. */
    private static <T> T await(Future<T> thread, Duration time) throws Exception {
        try {
            return thread.get(time.plus(PATIENCE).toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IllegalStateException("a thread still waits after " + PATIENCE, e);
        }
    }

    /** Bytes allocated by all live threads since they started. */
    private static long allocatedBytes() {
        return LongStream.of(THREADS.getThreadAllocatedBytes(THREADS.getAllThreadIds()))
                .filter(bytes -> bytes > 0)
                .sum();
    }

    /** Whether this number of threads are virtual ones. */
    public static boolean areVirtual(int threads) {
        return threads >= MANY;
    }
}
