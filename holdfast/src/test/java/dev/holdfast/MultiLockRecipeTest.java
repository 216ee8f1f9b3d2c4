package dev.holdfast;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.MultiLock;
import dev.holdfast.lock.NotAcquiredException;
import dev.holdfast.lock.Subject;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipe examples/recipes/MultiLocks.java. */
@Timeout(120)
@Tag("long")
class MultiLockRecipeTest {

    private static final Duration GENEROUS = Duration.ofSeconds(30);

    /** Outlasts a test, so that neither an expiry nor a timeout can hide a missing release. */
    private static final Duration HOUR = Duration.ofHours(1);

    private static final List<String> NAMES = List.of("a", "b");

    private static URLClassLoader recipe;

    private final RedisServer server = RedisServer.start();
    private final Holdfast holdfast = Holdfast.connect(server.uri());
    private final MultiLock accounts =
            holdfast.all("a", "b").withOptions(LeaseOptions.defaults().withDuration(HOUR));
    private final CompletableFuture<MultiLease> started = new CompletableFuture<>();
    private final CompletableFuture<String> transfer = new CompletableFuture<>();

    private Function<MultiLease, CompletionStage<String>> work = lease -> {
        started.complete(lease);
        return transfer;
    };

    @BeforeAll
    static void compile(@TempDir Path classes) throws IOException {
        String code = Files.readString(Path.of("../examples/recipes/MultiLocks.java"));
        recipe = ManualCompiler.load(classes, "MultiLocks", code);
    }

    @AfterAll
    static void unload() throws IOException {
        recipe.close();
    }

    @AfterEach
    void close() {
        try (server) {
            holdfast.close();
        }
    }

    @Test
    void theLocksAreHeldUntilTheWorkEnds() throws Exception {
        var result = call(accounts, HOUR);
        awaitStart();
        assertThat(NAMES).noneMatch(this::isFree);
        transfer.complete("done");
        assertThat(result).succeedsWithin(GENEROUS).isEqualTo("done");
        assertThat(NAMES).allMatch(this::isFree);
    }

    @Test
    void workThatFailsOrThrowsReleases() throws Exception {
        transfer.completeExceptionally(new IOException());
        assertFails(call(accounts, HOUR), IOException.class);
        assertThat(NAMES).allMatch(this::isFree);
        work = lease -> {
            throw new ArithmeticException();
        };
        assertFails(call(accounts, HOUR), ArithmeticException.class);
        assertThat(NAMES).allMatch(this::isFree);
    }

    @Test
    void oneBusyLockStartsNoWorkAndLeavesTheOtherFree() throws Exception {
        Lease holder = holdfast.lock("b").acquire();
        try (holder) {
            assertFails(call(accounts, Duration.ofMillis(100)), NotAcquiredException.class);
            await().atMost(GENEROUS).until(() -> isFree("a"));
        }
        assertThat(started).isNotDone();
    }

    @Test
    void noWorkStartsWhileRedisIsDown() throws Exception {
        server.kill();
        assertFails(call(accounts, Duration.ofMillis(100)), HoldfastException.class);
        assertThat(started).isNotDone();
    }

    @Test
    void cancellingEndsTheWait() throws Exception {
        Lease holder = holdfast.lock("b").acquire();
        try (holder) {
            var result = call(accounts, HOUR);
            await().atMost(GENEROUS).until(() -> !isFree("a"));
            result.cancel(true);
            await().atMost(GENEROUS).until(() -> isFree("a"));
        }
        awaitRelease();
        assertThat(started).isNotDone();
    }

    @Test
    void startedWorkKeepsTheLocksAfterTheCallerCancels() throws Exception {
        var result = call(accounts, HOUR);
        awaitStart();
        result.cancel(true);
        assertThat(NAMES).noneMatch(this::isFree);
        assertThat(transfer.complete("done")).as("the work was not cancelled").isTrue();
        awaitRelease();
    }

    @Test
    void noWorkStartsOnALeaseThatWasLostInTheExecutorsQueue() throws Exception {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        Executor stalled = task -> {
            var _ = resumed.thenRunAsync(task);
        };
        Duration brief = Duration.ofSeconds(2);
        LeaseOptions expiring = LeaseOptions.defaults().withDuration(brief).withMaximumHold(brief);
        try (Holdfast slow = Holdfast.builder(server.uri()).callbacks(stalled).connect()) {
            var result = call(slow.all("a", "b").withOptions(expiring), HOUR);
            await().atMost(GENEROUS).until(() -> resumed.getNumberOfDependents() > 0);
            awaitRelease();
            resumed.complete(null);
            assertFails(result, LeaseLostException.class);
        }
        assertThat(started).isNotDone();
    }

    @Test
    void aLossDuringTheWorkKeepsItsResultAndReleasesTheOtherLock() throws Exception {
        var result = call(holdfast.all("a", "b"), HOUR);
        MultiLease lease = awaitStart();
        holdfast.inspector().forceRelease(Subject.lock("a"), "operator");
        assertThat(lease.whenLost()).succeedsWithin(GENEROUS);
        transfer.complete("done");
        assertThat(result).succeedsWithin(GENEROUS).isEqualTo("done");
        assertThat(isFree("b")).isTrue();
    }

    private CompletableFuture<?> call(MultiLock locks, Duration wait) throws ReflectiveOperationException {
        Object result = recipe.loadClass("MultiLocks")
                .getMethod("withLocks", MultiLock.class, Duration.class, Function.class)
                .invoke(null, locks, wait, work);
        return ((CompletionStage<?>) result).toCompletableFuture();
    }

    private MultiLease awaitStart() throws Exception {
        return started.get(GENEROUS.toSeconds(), SECONDS);
    }

    private void awaitRelease() {
        await().atMost(GENEROUS).until(() -> NAMES.stream().allMatch(this::isFree));
    }

    private boolean isFree(String name) {
        return holdfast.inspector().inspect(Subject.lock(name)).holders().isEmpty();
    }

    private static void assertFails(CompletableFuture<?> result, Class<?> cause) {
        assertThat(result)
                .failsWithin(GENEROUS)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(cause);
    }
}
