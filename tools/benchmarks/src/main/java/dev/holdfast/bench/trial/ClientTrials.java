package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Gate;
import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.rig.ChildJvm;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** What a client costs: its start, the locks that it holds, and the callers that wait. */
@SuppressWarnings("ReachabilityFenceUsage") // after an exception nothing is measured
public final class ClientTrials {

    /** Not counted, because the first ones also load classes. */
    private static final int FIRST = 100;

    private static final int MANY = 10_000;
    private static final int LEASES = 50_000;
    /** The number of concurrent acquisitions; small enough for every library's timeout. */
    private static final int AT_ONCE = 1_000;

    private static final int COLLECTIONS = 4;
    private static final long SETTLE_MILLIS = 500;

    private ClientTrials() {}

    /**
     * The time until a client in this JVM has held its first lock. That includes the first connection, which some
     * libraries open only then.
     */
    public static Trial start(Subject subject, TrialContext context) {
        return time -> {
            long begin = System.nanoTime();
            try (Library library = subject.open(context.uri())) {
                library.lock(context.name()).run();
                return new Sample().with(Metric.READY, (System.nanoTime() - begin) / 1e6);
            }
        };
    }

    /** The same for a new JVM each time. */
    public static Trial startJvm(Subject subject, TrialContext context) {
        return time -> {
            try (ChildJvm jvm = ChildMain.start(subject, context.uri(), context.name())) {
                ChildMain.Ready ready = jvm.await(ChildMain.Ready.class, TrialContext.PATIENCE);
                return new Sample().with(Metric.READY, ready.micros() / 1e3).with(Metric.START_CPU, (double)
                        ready.cpuMillis());
            }
        };
    }

    /** Holds many leases and does nothing else, so that all measured costs are those of renewals, for each lease. */
    public static Trial renewals(Subject subject, TrialContext context) {
        return time -> {
            try (Library library = subject.open(context.uri())) {
                Queue<Object> leases = new ConcurrentLinkedQueue<>();
                hold(library, Operation.many(LEASES, context.name(), lock -> lock), leases);
                // Some of the code runs only once in a hundred renewals. The compiler takes a minute to get to it.
                Thread.sleep(6 * time.toMillis());
                Meter.Reading before = context.meter().read();
                Thread.sleep(time.toMillis());
                Meter.Reading after = context.meter().read();
                Reference.reachabilityFence(leases);
                return after.loads(before, after.costs(before, LEASES, new Sample()));
            }
        };
    }

    public static Trial heapOfHolds(Subject subject, TrialContext context) {
        return time -> {
            try (Library library = subject.open(context.uri())) {
                return heapOfEach(context.name(), (names, kept) -> hold(library, names, kept));
            }
        };
    }

    /** The heap for each caller that waits for the same lock. */
    public static Trial heapOfWaiters(Subject subject, TrialContext context) {
        return time -> {
            String name = context.name();
            try (Library holder = subject.open(context.uri());
                    Library library = subject.open(context.uri())) {
                Gate.Held hold = holder.lock(name).acquire();
                Gate gate = library.lock(name);
                Sample sample = heapOfEach(name, (waiters, kept) -> {
                    for (int i = 0; i < waiters.size(); i++) kept.add(gate.acquireAsync());
                });
                hold.release();
                return sample;
            }
        };
    }

    /** Acquires locks, and keeps the leases: one without references would not be renewed. */
    private static void hold(Library library, List<String> names, Queue<Object> leases) throws Exception {
        for (int from = 0; from < names.size(); from += AT_ONCE) {
            List<CompletionStage<?>> asked = new ArrayList<>();
            for (String name : names.subList(from, Math.min(from + AT_ONCE, names.size()))) {
                asked.add(library.lock(name).acquireAsync());
            }
            for (CompletionStage<?> each : asked) {
                Object lease = each.toCompletableFuture().get(1, TimeUnit.MINUTES);
                if (lease != null) leases.add(lease);
            }
        }
    }

    /** Uses these names, and keeps what an application would keep as well. */
    private interface Growth {
        void happen(List<String> names, Queue<Object> kept) throws Exception;
    }

    /** The heap in use after a garbage collection, compared with that before. */
    private static Sample heapOfEach(String name, Growth growth) throws Exception {
        // Created before, so that only what the library keeps is counted.
        List<String> names = Operation.many(FIRST + MANY, name, each -> each);
        Queue<Object> kept = new ConcurrentLinkedQueue<>();
        growth.happen(names.subList(0, FIRST), kept);
        long before = usedHeap();
        growth.happen(names.subList(FIRST, FIRST + MANY), kept);
        long used = usedHeap() - before;
        Reference.reachabilityFence(kept);
        Reference.reachabilityFence(names);
        return new Sample().with(Metric.HEAP, used / (double) MANY);
    }

    private static long usedHeap() throws InterruptedException {
        for (int collection = 0; collection < COLLECTIONS; collection++) {
            // Gives pending requests time to complete.
            Thread.sleep(SETTLE_MILLIS / COLLECTIONS);
            System.gc();
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
