package dev.holdfast.examples.quarkus;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.NotAcquiredException;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import io.quarkus.vertx.core.runtime.context.VertxContextSafetyToggle;
import io.smallrye.common.vertx.ContextLocals;
import io.smallrye.common.vertx.VertxContext;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Hibernate Reactive keeps its session in the Vert.x context, so the context decides which transaction a statement joins. */
@QuarkusTest
@QuarkusTestResource(OrdersTest.Server.class)
@TestProfile(MutinyLocksTest.OwnApplication.class)
class MutinyLocksTest {

    /** {@link OrdersTest} needs an application whose client nobody has used yet. */
    public static final class OwnApplication implements QuarkusTestProfile {}

    private static final Duration WAIT = Duration.ofSeconds(60);

    private record Outcome<T>(T item, Throwable failure, Context context) {}

    @Inject
    Holdfast holdfast;

    @Inject
    Vertx vertx;

    private DistributedLock lock;
    private Context caller;

    @BeforeEach
    void beginARequest(TestInfo test) {
        lock = holdfast.lock(test.getDisplayName());
        caller = VertxContext.createNewDuplicatedContext(vertx.getOrCreateContext());
    }

    @Test
    void eachSubscriptionGivesTheWorkItsOwnSafeContext() throws Exception {
        asCaller(() -> {
            ContextLocals.put("session", "open");
            return null;
        });
        Uni<Context> call =
                MutinyLocks.withLock(lock, WAIT, lease -> Uni.createFrom().item(Vertx.currentContext()));
        Context own = outcomeOf(call).item();
        assertNotNull(own);
        assertNotSame(caller, own);
        assertEquals("open", sessionOf(caller));
        assertNull(sessionOf(own));
        assertTrue(VertxContextSafetyToggle.isExplicitlyMarkedAsSafe(own));
        assertNotSame(own, outcomeOf(call).item());
    }

    @Test
    void theResultArrivesOnTheCallersContext() throws Exception {
        Uni<Boolean> call =
                MutinyLocks.withLock(lock, WAIT, lease -> Uni.createFrom().item(lease.isHeld()));
        assertEquals(new Outcome<>(true, null, caller), outcomeOf(call));
        lock.tryAcquire().orElseThrow().close();
    }

    @Test
    void workThatThrowsReleasesAndFailsOnTheCallersContext() throws Exception {
        RuntimeException declined = new IllegalStateException("declined");
        Uni<String> call = MutinyLocks.withLock(lock, WAIT, lease -> {
            throw declined;
        });
        assertEquals(new Outcome<>(null, declined, caller), outcomeOf(call));
        lock.tryAcquire().orElseThrow().close();
    }

    @Test
    void aBusyLockStartsNoWorkAndFailsOnTheCallersContext() throws Exception {
        CompletableFuture<LockLease> started = new CompletableFuture<>();
        LockLease holder = lock.acquire();
        try (holder) {
            Outcome<Boolean> outcome = outcomeOf(MutinyLocks.withLock(
                    lock, Duration.ofMillis(100), lease -> Uni.createFrom().item(started.complete(lease))));
            assertInstanceOf(NotAcquiredException.class, outcome.failure());
            assertSame(caller, outcome.context());
        }
        assertFalse(started.isDone());
    }

    @Test
    void startedWorkKeepsTheLockAfterTheCallerCancels() throws Exception {
        CompletableFuture<LockLease> started = new CompletableFuture<>();
        CompletableFuture<String> transfer = new CompletableFuture<>();
        Uni<String> call = MutinyLocks.withLock(lock, WAIT, lease -> {
            started.complete(lease);
            return Uni.createFrom().completionStage(transfer);
        });
        Cancellable subscription = asCaller(() -> call.subscribe().with(item -> {}));
        LockLease lease = await(started);
        assertTrue(asCaller(() -> {
            subscription.cancel();
            return lease.isHeld();
        }));
        assertTrue(transfer.complete("done"), "the work was not cancelled");
        lock.tryAcquire(WAIT).orElseThrow().close();
    }

    @Test
    void aSubscriberWithoutAContextIsRejected() {
        Uni<String> call =
                MutinyLocks.withLock(lock, WAIT, lease -> Uni.createFrom().item("done"));
        Exception failure =
                assertThrows(NullPointerException.class, () -> call.await().atMost(WAIT));
        assertEquals("subscribe on a Vert.x context", failure.getMessage());
    }

    private <T> Outcome<T> outcomeOf(Uni<T> call) throws Exception {
        return await(asCaller(() -> call.onItemOrFailure()
                .transform((item, failure) -> new Outcome<T>(item, failure, Vertx.currentContext()))
                .subscribeAsCompletionStage()));
    }

    private static String sessionOf(Context context) throws Exception {
        return on(context, () -> ContextLocals.<String>get("session").orElse(null));
    }

    private <T> T asCaller(Supplier<T> action) throws Exception {
        return on(caller, action);
    }

    private static <T> T on(Context context, Supplier<T> action) throws Exception {
        return await(CompletableFuture.supplyAsync(action, task -> context.runOnContext(unused -> task.run())));
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(WAIT.toSeconds(), SECONDS);
    }
}
