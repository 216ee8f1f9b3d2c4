package dev.holdfast.bench;

import dev.holdfast.bench.subject.Action;
import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.bench.subject.Use;
import dev.holdfast.rig.LocalRedis;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Single calls by JMH, each library in a separate JVM. {@code ./demo bench} lets the libraries take turns instead. This is a
 * second opinion on its results for threads of one JVM, and {@code -prof gc} adds the allocation of each call.
 *
 * <pre>{@code java -cp tools/benchmarks/target/holdfast-bench.jar org.openjdk.jmh.Main -t 16 -p subject=SPRING,HOLDFAST -p use=LOCK}</pre>
 *
 * <p>It starts a server, or uses the one that {@code -jvmArgs -Dbench.redis=URI} names.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@SuppressWarnings("NullAway.Init") // JMH sets the fields
public class LockAndCounterBenchmark {

    @Param({"LETTUCE", "REDISSON", "HOLDFAST", "HOLDFAST_REDISSON"})
    public Subject subject;

    @Param({"LOCK", "COUNTER"})
    public Use use;

    private @Nullable LocalRedis own;
    private Library library;

    @Setup
    public void connect() {
        String given = System.getProperty("bench.redis");
        if (given == null) own = LocalRedis.start();
        library = subject.open(own == null ? given : own.uri());
    }

    @TearDown
    public void disconnect() {
        library.close();
        if (own != null) own.close();
    }

    /** What one thread uses. */
    @State(Scope.Thread)
    public static class User {

        Action separate;
        Action shared;

        @Setup
        public void open(LockAndCounterBenchmark benchmark) {
            separate = benchmark.library.open(benchmark.use, "own" + UUID.randomUUID());
            shared = benchmark.library.open(benchmark.use, "shared");
        }
    }

    @Benchmark
    public void separate(User user) throws Exception {
        user.separate.run();
    }

    @Benchmark
    public void shared(User user) throws Exception {
        user.shared.run();
    }
}
