package dev.holdfast.bench.trial;

import static dev.holdfast.bench.report.Expectation.beside;
import static dev.holdfast.bench.report.Expectation.ratio;
import static dev.holdfast.bench.report.Expectation.value;
import static dev.holdfast.bench.report.Metric.*;
import static dev.holdfast.bench.subject.Subject.*;
import static dev.holdfast.bench.subject.Subject.SHEDLOCK_JEDIS;
import static dev.holdfast.bench.subject.Use.*;
import static dev.holdfast.bench.subject.Use.LARGE_SEMAPHORE;
import static dev.holdfast.bench.subject.Use.WEIGHTED_SEMAPHORE;

import dev.holdfast.bench.report.Expectation;
import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Numbers;
import dev.holdfast.bench.report.VirtualTable;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.bench.subject.Use;
import dev.holdfast.bench.trial.Work.Contender;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** All works: who takes part, what they do, and what is expected. */
public final class Works {

    /** The number of JVMs that compete for one lock. */
    private static final int JVMS = 3;

    private static final int MANY = 10_000;

    /** Contenders with names of their own. */
    private static final String FEW_THREADS = "Holdfast, 16 threads";

    private static final String MANY_THREADS = "Holdfast, " + threads(1_000);
    private static final String TRIP = "publish to receive";
    private static final String TRIP_TO_THREAD = "publish to a waiting thread";

    private static final Subject[] LOCKS = {
        LETTUCE, REDISSON, SPRING, SPRING_SPIN, SHEDLOCK, SHEDLOCK_JEDIS, HOLDFAST, HOLDFAST_REDISSON, HOLDFAST_JEDIS
    };

    /** Those that can wait for a lock. */
    private static final Subject[] WAITING = {
        LETTUCE, REDISSON, REDISSON_FAIR, SPRING, SPRING_SPIN, HOLDFAST, HOLDFAST_REDISSON
    };

    private static final Subject[] COUNTERS = {LETTUCE, REDISSON, HOLDFAST, HOLDFAST_REDISSON, HOLDFAST_JEDIS};

    private static final Expectation[] PLAIN_LOCK = {
        ratio(HOLDFAST_PLAIN, LETTUCE, THROUGHPUT).atLeast(0.95),
        ratio(HOLDFAST_PLAIN, SHEDLOCK, THROUGHPUT).atLeast(1),
        ratio(HOLDFAST_PLAIN, SHEDLOCK, SERVER_CPU).atMost(1)
    };

    /** Many short rounds, so that each is compared with one of the same second. */
    private static final RoundPlan MANY_SHORT = new RoundPlan(4, 25, Duration.ofMillis(100)).compilingLonger(25);

    /** The time is that of the standstill. */
    private static final RoundPlan STANDSTILLS = new RoundPlan(0, 3, Duration.ofSeconds(2));

    /** One round, long enough for each lease to be renewed once. */
    private static final RoundPlan ONE_RENEWAL = new RoundPlan(0, 1, Duration.ofSeconds(10));

    /** The work itself determines the length of a round. */
    private static final RoundPlan FEW = new RoundPlan(1, 3, Duration.ZERO);

    /** The works whose results depend on the latency to the server; of similar ones only some. */
    private static final String DELAYED =
            "uncontended-.*|one-lock-(16|1000)|try-.*|jvms-(1-0|1-1|4-1)ms|semaphore|read|read-write"
                    + "|increment-(1|64|async)";

    private Works() {}

    /** All works, in the order of the report. */
    public static List<Work> all() {
        return Stream.concat(general().stream(), VirtualTable.cells().stream().map(Works::onVirtualThreads))
                .toList();
    }

    private static Work onVirtualThreads(VirtualTable.Cell cell) {
        Operation operation = cell.shared() ? Operation.use(cell.use()) : Operation.useOwn(cell.use());
        return Work.of(cell.id(), cell.title())
                .by(Load.virtual(cell.callers(), operation), REDISSON, HOLDFAST)
                .expect(
                        cell.callers() == 1
                                ? beside(REDISSON)
                                : beside(REDISSON).atLeast(4));
    }

    private static List<Work> general() {
        return List.of(
                uncontended(1),
                uncontended(16),
                uncontended(64),
                Work.of("paced-500", "Lock and unlock, 1 thread, 500 times a second")
                        .by(
                                PacedLoad.of(500, Operation.ownLocks()),
                                LETTUCE,
                                REDISSON,
                                SPRING,
                                HOLDFAST,
                                HOLDFAST_JEDIS)
                        .expect(ratio(HOLDFAST, LETTUCE, Metric.CLIENT_CPU).atMost(2))
                        .plan(RoundPlan::longer),
                Work.of("first-seconds", "Lock and unlock, 16 threads with one lock each, the first 5 s of a JVM")
                        .by(JvmTrials::firstSeconds, LETTUCE, REDISSON, SPRING, SHEDLOCK, HOLDFAST)
                        .expect(beside(LETTUCE).atLeast(0.8), beside(SHEDLOCK))
                        .plan(usual -> new RoundPlan(0, usual.rounds(), Duration.ofSeconds(5))),
                retained(1)
                        .expect(ratio(HOLDFAST_RETAINING, LETTUCE, THROUGHPUT).atLeast(200)),
                retained(16).expect(ratio(HOLDFAST_RETAINING, LETTUCE, THROUGHPUT)),
                contended(2),
                contended(16)
                        .expect(beside(REDISSON).atLeast(25), beside(SPRING).atLeast(15)),
                contended(64),
                // Contenders that poll or spin do not take part with a thousand threads: they would take far too long.
                Work.of("one-lock-1000", "One lock in one JVM, " + threads(1_000))
                        .by(sharedLock(1_000), REDISSON, SPRING, HOLDFAST, HOLDFAST_REDISSON)
                        .expect(beside(REDISSON)),
                Work.of("crowd", "One lock in one JVM, 1 000 threads compared with 16")
                        .by(
                                new Contender(FEW_THREADS, HOLDFAST, sharedLock(16)),
                                new Contender(MANY_THREADS, HOLDFAST, sharedLock(1_000)))
                        .expect(ratio(MANY_THREADS, FEW_THREADS, THROUGHPUT).atLeast(0.8)),
                Work.of("metrics-1", "Overhead of metrics: lock and unlock, 1 thread")
                        .by(ownLocks(1), HOLDFAST, HOLDFAST_METERS, HOLDFAST_METERED)
                        .expect(
                                ratio(HOLDFAST_METERS, HOLDFAST, THROUGHPUT).atLeast(0.95),
                                ratio(HOLDFAST_METERED, HOLDFAST, THROUGHPUT).atLeast(0.95),
                                ratio(HOLDFAST_METERS, HOLDFAST, ALLOCATED),
                                ratio(HOLDFAST_METERED, HOLDFAST, ALLOCATED))
                        .plan(usual -> MANY_SHORT),
                Work.of("try-same", "Failed tryAcquire of a lock held by the same client")
                        .by(LockTrials::tryOwn, LOCKS)
                        .expect(value(READS).atMost(0.05), beside(REDISSON)),
                Work.of("try-other", "Failed tryAcquire of a lock held by another client")
                        .by(LockTrials::tryOther, LOCKS)
                        .by(LockTrials::tryOther, HOLDFAST_PLAIN)
                        .expect(value(READS).atMost(1.05), beside(REDISSON), beside(SPRING_SPIN))
                        .alsoExpect(PLAIN_LOCK)
                        .plan(usual -> usual.sliced(1)),
                jvms(
                                1,
                                0,
                                new Contender(TRIP, LETTUCE, JvmTrials::messageToConnection),
                                new Contender(TRIP_TO_THREAD, LETTUCE, JvmTrials::messageToThread))
                        .expect(
                                ratio(HOLDFAST.title(), TRIP, HANDOVER).atMost(1.3),
                                ratio(HOLDFAST.title(), TRIP_TO_THREAD, HANDOVER),
                                ratio(HOLDFAST, REDISSON, HANDOVER).atMost(0.45),
                                beside(LETTUCE)),
                jvms(4, 0),
                jvms(1, 1),
                jvms(4, 1).expect(value(THROUGHPUT).atLeast(920), value(P99).atMost(25_000)),
                jvms(1, 10),
                jvms(4, 10),
                Work.of(
                                "paused-waiter",
                                "One lock, 3 JVMs: longest wait while the process that is next in the queue is stopped for 2 s")
                        .by(
                                JvmTrials::pausedWaiter,
                                REDISSON,
                                REDISSON_FAIR,
                                SPRING,
                                SPRING_SPIN,
                                HOLDFAST,
                                HOLDFAST_REDISSON)
                        .expect(
                                value(LONGEST_WAIT).atMost(250),
                                ratio(HOLDFAST, REDISSON, LONGEST_WAIT),
                                ratio(HOLDFAST, REDISSON_FAIR, LONGEST_WAIT),
                                ratio(HOLDFAST, SPRING, LONGEST_WAIT))
                        .plan(usual -> STANDSTILLS),
                Work.of("semaphore", "Semaphore of 4, 16 threads")
                        .by(Load.of(16, Operation.use(SEMAPHORE)), REDISSON, HOLDFAST, HOLDFAST_REDISSON)
                        .expect(beside(REDISSON).atLeast(15)),
                serverCost("free-permit", "A free permit and its release", Operation.use(SEMAPHORE))
                        .alsoExpect(beside(REDISSON).atLeast(0.8))
                        .plan(usual -> usual.sliced(1)),
                Work.of("free-permit-16", "A free permit and its release, separate semaphores per thread, 16 threads")
                        .by(Load.of(16, Operation.useOwn(SEMAPHORE)), REDISSON, HOLDFAST)
                        .expect(beside(REDISSON).atLeast(1.2))
                        .plan(usual -> usual.sliced(16)),
                serverCost("free-read-lock", "A free read lock and its release", Operation.use(READ_LOCK)),
                serverCost("counter-get", "Reading a counter", Operation.use(COUNTER_READ)),
                largeSemaphore(1),
                largeSemaphore(10),
                busyName(
                                "weighted-permits",
                                "1 to 10 of 1 000 permits, 32 threads",
                                32,
                                Operation.use(WEIGHTED_SEMAPHORE))
                        .expect(beside(REDISSON).atLeast(0.9)),
                busyName(
                                "mixed-counter",
                                "Mixed asynchronous calls of one counter, 1 000 in flight",
                                1,
                                Operation.mixedCounterCalls(1_000))
                        .expect(beside(REDISSON).atLeast(4)),
                busyName(
                                "limiter-batch",
                                "A batch of 50 000 asynchronous calls of one rate limiter",
                                1,
                                Operation.limiterBatch(50_000))
                        .expect(beside(REDISSON).atLeast(0.9)),
                distant("strict-ids", "Strict ids", Operation.use(Use.STRICT_IDS), 7)
                        .expect(beside(REDISSON).atLeast(0.85)),
                distant("exactly-once", "Exactly-once increments", Operation.use(Use.EXACTLY_ONCE_COUNTER), 7)
                        .expect(beside(REDISSON).atLeast(0.85)),
                distant("durable-permits", "Durable permits, held for 20 ms", Operation.use(Use.DURABLE_SEMAPHORE), 7)
                        .expect(beside(REDISSON).atLeast(0.9)),
                distant("durable-mix", "Mixed durable calls of one counter", Operation.use(Use.DURABLE_COUNTER_MIX), 7)
                        .expect(beside(REDISSON).atLeast(0.7)),
                distant("durable-increments", "Durable increments", Operation.use(Use.DURABLE_COUNTER), 100)
                        .expect(beside(REDISSON).atLeast(0.7)),
                distant("durable-locks", "Durable locks, one per thread", Operation.useOwn(Use.DURABLE_LOCK), 7),
                distant("durable-readers", "Durable read lock", Operation.use(Use.DURABLE_READ_LOCK), 7),
                distant(
                        "durable-reservations",
                        "Durable reservations and commits",
                        Operation.use(Use.DURABLE_RESERVATION),
                        7),
                Work.of("read", "Read lock, 16 threads")
                        .by(Load.of(16, Operation.use(READ_LOCK)), REDISSON, HOLDFAST, HOLDFAST_REDISSON)
                        .expect(beside(REDISSON).atLeast(5)),
                Work.of("read-write", "Read/write lock, one in ten writes, 16 threads")
                        .by(Load.of(16, Operation.readOrWrite()), REDISSON, HOLDFAST, HOLDFAST_REDISSON)
                        .expect(beside(REDISSON)),
                increments("increment-1", "blocking, one counter", 1, Operation.use(COUNTER))
                        .expect(
                                beside(LETTUCE).atLeast(1),
                                beside(REDISSON).atLeast(1),
                                ratio(HOLDFAST_JEDIS, LETTUCE, THROUGHPUT),
                                ratio(HOLDFAST_JEDIS, REDISSON, THROUGHPUT))
                        .plan(usual -> usual.sliced(1)),
                increments("increment-16", "blocking, one counter", 16, Operation.use(COUNTER)),
                increments("increment-64", "blocking, one counter", 64, Operation.use(COUNTER))
                        .expect(beside(LETTUCE).atLeast(1.5)),
                increments("increment-64-many", "blocking, 10 000 counters", 64, Operation.use(COUNTER, MANY)),
                increments("increment-async", "asynchronous, one counter", 1, Operation.incrementAsync(1))
                        .expect(beside(LETTUCE).atLeast(10), beside(REDISSON).atLeast(10)),
                increments("increment-async-many", "asynchronous, 10 000 counters", 1, Operation.incrementAsync(MANY)),
                bounded(1),
                bounded(64),
                Work.of("buffered-16", "Buffered increments, one counter, 16 threads")
                        .by(Load.of(16, Operation.fastUse(BUFFERED_COUNTER)), JAVA, HOLDFAST, HOLDFAST_REDISSON)
                        .expect(beside(JAVA).atLeast(1 / 3.0)),
                rate("rate-16", "one name", 1),
                rate("rate-16-many", "10 000 names", MANY),
                Work.of("ids-1", "Ids, 1 thread")
                        .by(Load.of(1, Operation.fastUse(IDS)), COUNTERS)
                        .expect(value(THROUGHPUT).atLeast(5e6)),
                Work.of("start-cold", "Cold start: from main to the first lock")
                        .by(ClientTrials::startJvm, LOCKS)
                        .expect(
                                ratio(HOLDFAST, LETTUCE, READY).atMost(1.2),
                                ratio(HOLDFAST, REDISSON, READY).atMost(1),
                                ratio(HOLDFAST, REDISSON, Metric.START_CPU).atMost(1.25))
                        .plan(usual -> new RoundPlan(1, 3 * usual.rounds(), Duration.ZERO)),
                Work.of("start-warm", "Warm start: from connect to the first lock, in a running JVM")
                        .by(ClientTrials::start, LOCKS)
                        .expect(ratio(HOLDFAST, LETTUCE, READY).atMost(1.2))
                        .plan(usual -> new RoundPlan(usual.rounds(), 3 * usual.rounds(), Duration.ofMillis(50))),
                Work.of("heap-held", "Heap per held lock")
                        .by(ClientTrials::heapOfHolds, REDISSON, SPRING, HOLDFAST)
                        .expect(ratio(HOLDFAST, REDISSON, HEAP))
                        .plan(usual -> FEW),
                Work.of("heap-waiting", "Heap per asynchronous waiter")
                        .by(ClientTrials::heapOfWaiters, REDISSON, HOLDFAST)
                        .expect(ratio(HOLDFAST, REDISSON, HEAP))
                        .plan(usual -> FEW),
                Work.of("renewals", "Renewal of 50 000 held leases")
                        .by(ClientTrials::renewals, REDISSON, SPRING_RENEWING, HOLDFAST, HOLDFAST_REDISSON)
                        .expect(value(CLIENT_LOAD).atMost(5), value(SERVER_LOAD))
                        .plan(usual -> ONE_RENEWAL),
                Work.of("quorum-5", "Acquiring a lock on a quorum of five servers, and on one server")
                        .by(LockTrials::acquire, HOLDFAST, HOLDFAST_QUORUM)
                        .expect(
                                ratio(HOLDFAST_QUORUM, HOLDFAST, P50).atMost(2.5),
                                ratio(HOLDFAST_QUORUM, HOLDFAST, P99)),
                Work.of("registry-own", "Spring's LockRegistry, separate locks per thread, 1 thread")
                        .by(ownLocks(1), SPRING, HOLDFAST_REGISTRY)
                        .expect(ratio(HOLDFAST_REGISTRY, SPRING, THROUGHPUT).atLeast(1)),
                Work.of("registry-one", "Spring's LockRegistry, one lock, 16 threads")
                        .by(sharedLock(16), SPRING, HOLDFAST_REGISTRY)
                        .expect(ratio(HOLDFAST_REGISTRY, SPRING, THROUGHPUT).atLeast(1)),
                Work.of("provider-own", "ShedLock's LockProvider, separate locks per thread, 1 thread")
                        .by(ownLocks(1), SHEDLOCK, HOLDFAST_PROVIDER)
                        .expect(ratio(HOLDFAST_PROVIDER, SHEDLOCK, THROUGHPUT).atLeast(1)));
    }

    /** The works that are repeated with added latency, with their main contenders only. */
    public static List<Work> delayed(double millis) {
        return all().stream()
                .filter(work -> work.id().matches(DELAYED))
                .map(work -> work.mainContenders().delayed(millis))
                .toList();
    }

    private static Work uncontended(int threads) {
        return Work.of("uncontended-" + threads, "Lock and unlock, separate locks per thread, " + threads(threads))
                .by(ownLocks(threads), LOCKS)
                .by(ownLocks(threads), HOLDFAST_PLAIN)
                .expect(beside(LETTUCE).atLeast(0.9), beside(REDISSON), beside(SPRING_SPIN), beside(SPRING))
                .alsoExpect(PLAIN_LOCK)
                .plan(usual -> usual.sliced(threads));
    }

    /** With one thread, so that no local hand-over or shared command hides what a call costs the server. */
    private static Work serverCost(String id, String title, Operation operation) {
        return Work.of(id, title + ", 1 thread")
                .by(Load.of(1, operation), REDISSON, HOLDFAST)
                .expect(ratio(HOLDFAST, REDISSON, SERVER_CPU));
    }

    private static Work largeSemaphore(int delayMillis) {
        return Work.of(
                        "large-semaphore-" + delayMillis + "ms",
                        "Semaphore of 1 000, " + threads(200) + ", held for 100 ms")
                .by(Load.of(200, Operation.use(LARGE_SEMAPHORE)), REDISSON, HOLDFAST)
                .delayed(delayMillis)
                .expect(beside(REDISSON).atLeast(1))
                .plan(RoundPlan::longer);
    }

    /** With added latency, because calls that go to the server one at a time cost little on localhost. */
    private static Work busyName(String id, String title, int threads, Operation operation) {
        return Work.of(id, title)
                .by(Load.of(threads, operation), REDISSON, HOLDFAST)
                .delayed(1)
                .plan(usual -> usual.compilingLonger(3));
    }

    /** Blocking calls of a distant server, whose rate shows how many round trips each takes. */
    private static Work distant(String id, String title, Operation operation, int delayMillis) {
        return Work.of(id, title + ", " + threads(24))
                .by(Load.of(24, operation), REDISSON, HOLDFAST)
                .delayed(delayMillis)
                .expect(beside(REDISSON))
                .plan(RoundPlan::longer);
    }

    private static Work retained(int threads) {
        String title = "Repeated lock and unlock, separate locks per thread, with retention, ";
        return Work.of("retained-" + threads, title + threads(threads))
                .by(ownLocks(threads), LETTUCE, HOLDFAST_RETAINING);
    }

    private static Work contended(int threads) {
        return Work.of("one-lock-" + threads, "One lock in one JVM, " + threads(threads))
                .by(sharedLock(threads), WAITING)
                .by(sharedLock(threads), HOLDFAST_JEDIS)
                .expect(beside(REDISSON), beside(REDISSON_FAIR), beside(SPRING));
    }

    private static Work jvms(int threads, int heldMillis, Contender... others) {
        return Work.of(
                        "jvms-" + threads + "-" + heldMillis + "ms",
                        "One lock, 3 JVMs of " + threads(threads) + ", held for " + heldMillis + " ms")
                .by(others)
                .by(JvmTrials.contention(JVMS, threads, heldMillis), WAITING)
                .expect(beside(REDISSON), beside(REDISSON_FAIR), beside(SPRING))
                .plan(usual -> heldMillis == 0 ? usual.forSeveralJvms() : usual.compilingLonger(3));
    }

    private static Work increments(String id, String title, int threads, Operation operation) {
        return Work.of(id, "Increments, " + title + ", " + threads(threads))
                .by(Load.of(threads, operation), COUNTERS)
                .expect(beside(LETTUCE), beside(REDISSON));
    }

    private static Work bounded(int threads) {
        return Work.of("bounded-" + threads, "Additions within bounds, blocking, one counter, " + threads(threads))
                .by(Load.of(threads, Operation.use(BOUNDED_COUNTER)), LETTUCE, HOLDFAST, HOLDFAST_REDISSON)
                .expect(beside(LETTUCE));
    }

    private static Work rate(String id, String title, int names) {
        return Work.of(id, "Rate limiter, " + title + ", 16 threads")
                .by(Load.of(16, Operation.use(RATE_LIMITER, names)), BUCKET4J, REDISSON, HOLDFAST, HOLDFAST_JEDIS)
                .expect(beside(BUCKET4J), beside(REDISSON));
    }

    static Trial.Opening ownLocks(int threads) {
        return Load.of(threads, Operation.ownLocks());
    }

    static Trial.Opening sharedLock(int threads) {
        return Load.of(threads, Operation.use(LOCK));
    }

    private static String threads(int threads) {
        String kind = Load.areVirtual(threads) ? " virtual threads" : " threads";
        return threads == 1 ? "1 thread" : Numbers.whole(threads) + kind;
    }
}
