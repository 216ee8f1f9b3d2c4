package dev.holdfast.counter;

import com.alibaba.ttl.TransmittableThreadLocal;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.counter.version.VersionedValue;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.serial.SerialExecutor;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.context.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes asynchronous calls for many tenants under a Java agent; every fourth call has none. The argument is {@code ttl} or {@code otel}.
 * Prints {@code wrong [...]} with the kinds of calls whose work did not see exactly its caller's tenant.
 */
final class CallerContextProgram {

    private static final ThreadLocal<String> TENANT = new TransmittableThreadLocal<>();

    private final boolean otel;
    private final Set<String> wrong = new ConcurrentSkipListSet<>();

    private CallerContextProgram(boolean otel) {
        this.otel = otel;
    }

    public static void main(String[] args) {
        CallerContextProgram program = new CallerContextProgram(args[0].equals("otel"));
        program.callAll("default", CallbackExecutors.DEFAULT);
        program.callAll("own", Executors.newFixedThreadPool(2));
        System.out.println("wrong " + program.wrong);
        Runtime.getRuntime().halt(0);
    }

    private void callAll(String executor, Executor callbacks) {
        Locks locks =
                Locks.builder(new InMemoryLeaseStore()).callbacks(callbacks).build();
        Counters counters = Counters.builder(new InMemoryCounterStore())
                .callbacks(callbacks)
                .build();
        RateLimiter limiter =
                RateLimiter.on(counters, "rate", RateLimit.perSecond(1_000).withBurst(1));
        SerialExecutor serial = SerialExecutor.on(locks);
        call(
                executor + " counter",
                work -> counters.counter("c").incrementAsync().thenRun(work));
        call(executor + " limiter", work -> limiter.acquireAsync().thenRun(work));
        call(executor + " lock", work -> locks.lock("l").withLockAsync(Duration.ofMinutes(1), lease -> done(work)));
        call(executor + " serial", work -> serial.submit("s", lease -> done(work)));
        VersionedValue<String> value = VersionedValue.on(counters, "v", Codec.text());
        call(executor + " update", work -> value.updateAsync(old -> done(work).join()));
        // A task that serves many callers belongs to none of them.
        CompletableFuture<String> seen = new CompletableFuture<>();
        as("submitter", () -> {
            CallbackExecutors.DEFAULT.execute(() -> seen.complete(tenant()));
            return seen;
        });
        if (seen.join() != null) wrong.add("shared task");
    }

    private static CompletableFuture<String> done(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("");
    }

    private void call(String kind, Function<Runnable, CompletionStage<?>> call) {
        for (int burst = 0; burst < 25; burst++) {
            List<CompletionStage<?>> stages = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                String own = i % 4 == 3 ? null : "tenant-" + i;
                stages.add(as(
                        own,
                        () -> call.apply(() -> {
                            if (!Objects.equals(tenant(), own)) wrong.add(kind);
                        })));
            }
            stages.forEach(stage -> stage.toCompletableFuture().join());
        }
    }

    private String tenant() {
        return otel ? Baggage.current().getEntryValue("tenant") : TENANT.get();
    }

    @SuppressWarnings("try") // the scope is only closed
    private CompletionStage<?> as(String tenant, Supplier<CompletionStage<?>> request) {
        if (tenant == null) return request.get();
        TENANT.set(tenant);
        try (Scope scope = Baggage.builder().put("tenant", tenant).build().makeCurrent()) {
            return request.get();
        } finally {
            TENANT.remove();
        }
    }
}
