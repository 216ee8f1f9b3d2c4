package dev.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.SemaphoreSizeException;
import dev.holdfast.rig.ManualCompiler;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipe examples/recipes/TenantExports.java. */
@Timeout(120)
class TenantsRecipeTest {

    private static final Duration GENEROUS = Duration.ofSeconds(60);

    private final Holdfast holdfast = Holdfast.inMemory();
    private final Map<String, Integer> limits = new ConcurrentHashMap<>();
    private final AtomicBoolean savingFails = new AtomicBoolean();
    private final CompletableFuture<Boolean> finish = new CompletableFuture<>();
    private final AtomicInteger started = new AtomicInteger();
    private URLClassLoader loader;
    private Object exports;

    @BeforeEach
    void compile(@TempDir Path classes) throws Exception {
        loader = ManualCompiler.load(
                classes, "TenantExports", Files.readString(Path.of("../examples/recipes/TenantExports.java")));
        Class<?> plans = loader.loadClass("TenantExports$Plans");
        Object database = Proxy.newProxyInstance(loader, new Class<?>[] {plans}, (proxy, method, arguments) -> {
            String tenant = (String) arguments[0];
            if (method.getName().equals("limit")) return limits.getOrDefault(tenant, 2);
            if (savingFails.get()) throw new IllegalStateException("the database is down");
            return limits.put(tenant, (Integer) arguments[1]);
        });
        Constructor<?> constructor = loader.loadClass("TenantExports").getDeclaredConstructor(Holdfast.class, plans);
        constructor.setAccessible(true);
        exports = constructor.newInstance(holdfast, database);
    }

    @AfterEach
    void close() throws Exception {
        finish.complete(true);
        holdfast.close();
        loader.close();
    }

    @Test
    void aQuietTenantDoesNotWaitBehindTheBacklogOfAnother() throws Exception {
        List<FutureTask<Boolean>> backlog = burst("noisy", 2);

        export("quiet", () -> assertThat(started).hasValue(2));

        finish.complete(true);
        for (FutureTask<Boolean> call : backlog) call.get();
        assertThat(started).hasValue(backlog.size());
    }

    @Test
    void theSharedLimitAlsoHoldsForATenantWithAHigherOne() throws Exception {
        changeLimit("large", 12);

        List<FutureTask<Boolean>> backlog = burst("large", 8);

        assertThat(holdfast.semaphore("exports", 8).availablePermits()).isZero();
        assertThat(started).hasValue(8);
        finish.complete(true);
        for (FutureTask<Boolean> call : backlog) call.get();
    }

    @Test
    void aChangeTakesEffectAndCanBeRepeatedAfterAFailure() throws Exception {
        assertThat(limitInForce()).isEqualTo(2);
        savingFails.set(true);
        assertThatThrownBy(() -> changeLimit("ada", 5)).hasRootCauseMessage("the database is down");
        assertThat(limitInForce()).isEqualTo(5);

        savingFails.set(false);
        changeLimit("ada", 5);
        assertThat(limits).containsEntry("ada", 5);
        assertThat(limitInForce()).isEqualTo(5);

        changeLimit("ada", 2);
        assertThat(limitInForce()).isEqualTo(2);
    }

    @Test
    void anEditOfTheDatabaseAloneIsRefusedOrIgnored() throws Exception {
        assertThat(limitInForce()).isEqualTo(2);
        changeLimit("ada", 5);

        limits.put("ada", 7);
        assertThatThrownBy(this::limitInForce).hasCauseInstanceOf(SemaphoreSizeException.class);

        limits.put("ada", 2);
        assertThat(limitInForce()).isEqualTo(5);
    }

    /** Starts 20 exports that last until {@code finish}. Returns when so many of them run, and all are blocked. */
    private List<FutureTask<Boolean>> burst(String tenant, int running) {
        List<FutureTask<Boolean>> calls = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            FutureTask<Boolean> call = new FutureTask<>(() -> {
                export(tenant, this::work);
                return true;
            });
            calls.add(call);
            threads.add(new Thread(call));
        }
        threads.forEach(Thread::start);
        await().atMost(GENEROUS).until(() -> started.get() >= running);
        await().atMost(GENEROUS).until(() -> threads.stream().allMatch(TenantsRecipeTest::waits));
        return calls;
    }

    private void work() {
        started.incrementAndGet();
        assertThat(finish.join()).isTrue();
    }

    private static boolean waits(Thread thread) {
        Thread.State state = thread.getState();
        return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    }

    /** The permit of one export, plus those that are free during it. */
    private int limitInForce() throws Exception {
        AtomicInteger free = new AtomicInteger();
        int size = limits.getOrDefault("ada", 2);
        export("ada", () -> free.set(holdfast.semaphore("exports:ada", size).availablePermits()));
        return 1 + free.get();
    }

    private void export(String tenant, Runnable work) throws Exception {
        method("export", Runnable.class).invoke(exports, tenant, work);
    }

    private void changeLimit(String tenant, int limit) throws Exception {
        method("changeLimit", int.class).invoke(exports, tenant, limit);
    }

    private Method method(String name, Class<?> second) throws NoSuchMethodException {
        Method method = exports.getClass().getDeclaredMethod(name, String.class, second);
        method.setAccessible(true);
        return method;
    }
}
