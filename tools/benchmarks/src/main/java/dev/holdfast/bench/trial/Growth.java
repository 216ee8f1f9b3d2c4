package dev.holdfast.bench.trial;

import static dev.holdfast.bench.subject.Subject.HOLDFAST;
import static dev.holdfast.bench.subject.Subject.HOLDFAST_CLIENTS;
import static dev.holdfast.bench.subject.Subject.LETTUCE;
import static dev.holdfast.bench.subject.Subject.REDISSON;
import static dev.holdfast.bench.subject.Subject.REDISSON_FAIR;
import static dev.holdfast.bench.subject.Subject.SPRING;
import static dev.holdfast.bench.subject.Subject.SPRING_SPIN;

import dev.holdfast.bench.subject.Subject;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * The same work with a growing parameter: the number of threads, JVMs, names or waiters.
 *
 * @param axis the name of the parameter
 * @param points its values, ascending
 * @param at the work at one value
 */
public record Growth(String id, String title, String axis, List<Integer> points, IntFunction<Work> at) {

    private static final List<Integer> THREADS = List.of(1, 4, 16, 64, 250, 1_000);
    private static final List<Integer> NAMES = List.of(100, 1_000, 10_000, 100_000, 1_000_000);

    /** The points that the tables have as well. They are measured once, so that plot and table agree. */
    private static final Map<String, String> IN_TABLES = Map.of(
            "growth-own-1", "uncontended-1",
            "growth-own-16", "uncontended-16",
            "growth-shared-16", "one-lock-16",
            "growth-jvms-3", "jvms-1-0ms");

    private static Growth of(String id, String title, String axis, List<Integer> points) {
        UnaryOperator<RoundPlan> plan = axis.equals("JVMs") ? RoundPlan::forSeveralJvms : RoundPlan::shorter;
        return new Growth(id, title, axis, points, point -> {
            String name = id + "-" + point;
            return Work.of(IN_TABLES.getOrDefault(name, name), title + ", " + point)
                    .plan(plan);
        });
    }

    private Growth by(IntFunction<Trial.Opening> opening, Subject... subjects) {
        return new Growth(id, title, axis, points, point -> at.apply(point).by(opening.apply(point), subjects));
    }

    public static List<Growth> all() {
        return List.of(
                of("growth-own", "Threads with separate locks", "threads", THREADS)
                        .by(Works::ownLocks, LETTUCE, REDISSON, SPRING, SPRING_SPIN, HOLDFAST),
                of("growth-shared", "Threads of one JVM on one lock", "threads", THREADS)
                        .by(Works::sharedLock, REDISSON, REDISSON_FAIR, SPRING, SPRING_SPIN, HOLDFAST),
                of("growth-jvms", "JVMs with one thread each, one lock", "JVMs", List.of(1, 2, 3, 4, 6, 8))
                        .by(jvms -> JvmTrials.contention(jvms, 1, 0), REDISSON, SPRING, HOLDFAST),
                of("growth-names", "16 threads, each operation on a random one of many locks", "names", NAMES)
                        .by(names -> Load.of(16, Operation.anyLock(names)), LETTUCE, REDISSON, HOLDFAST),
                of("growth-queue", "Asynchronous waiters, one lock", "waiters", List.of(1, 10, 100, 1_000, 10_000))
                        .by(waiters -> Load.of(1, Operation.queue(waiters)), REDISSON, HOLDFAST, HOLDFAST_CLIENTS));
    }

    /** With fewer points, for the overview. */
    public Growth shorter() {
        List<Integer> fewer =
                axis.equals("JVMs") ? List.of(1, 3, 8) : axis.equals("threads") ? List.of(1, 16, 64) : points;
        return new Growth(id, title, axis, fewer, at);
    }
}
