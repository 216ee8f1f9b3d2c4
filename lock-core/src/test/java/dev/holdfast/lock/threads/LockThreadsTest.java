package dev.holdfast.lock.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.interleaving.Interleaved;
import dev.holdfast.lock.interleaving.Schedule;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;

/** Threads that share a lock. */
@Tag("long")
class LockThreadsTest {

    private static Schedule.Task holdsTwice(Server server, DistributedLock lock) {
        return () -> {
            holdOnce(server, lock);
            holdOnce(server, lock);
        };
    }

    private static void holdOnce(Server server, DistributedLock lock) throws InterruptedException {
        try (LockLease lease = lock.acquire()) {
            server.hold(lease);
            Schedule.pause();
        }
    }

    @Interleaved
    void threadsOfOneClientHoldOneAfterTheOther() {
        Server server = new Server();
        Schedule.Task caller = holdsTwice(server, server.client().lock("x"));
        Schedule.together(caller, caller, caller);
        server.assertIdle(6);
    }

    @Interleaved
    void threadsOfTwoClientsHoldOneAfterTheOther() {
        Server server = new Server();
        Schedule.Task one = holdsTwice(server, server.client().lock("x"));
        Schedule.Task other = holdsTwice(server, server.client().lock("x"));
        Schedule.together(one, one, other, other);
        server.assertIdle(8);
    }

    @Interleaved
    void retainedLocksChangeHands() {
        Server server = new Server();
        LeaseOptions retained = LeaseOptions.defaults().withRetention(Duration.ofSeconds(1));
        Schedule.Task one = holdsTwice(server, server.client().lock("x", retained));
        Schedule.Task other = holdsTwice(server, server.client().lock("x", retained));
        Schedule.together(one, one, other);
        server.assertIdle(6);
    }

    @Interleaved
    void aCallThatIsCancelledAtAnyPointLeavesNothing() {
        Server server = new Server();
        DistributedLock lock = server.client().lock("x");
        Schedule.Task cancelled = () -> {
            CompletableFuture<LockLease> call = lock.acquireAsync().toCompletableFuture();
            Schedule.pause();
            if (!call.cancel(true)) {
                server.hold(call.join());
                call.join().close();
            }
        };
        Schedule.together(() -> holdOnce(server, lock), cancelled, cancelled);
        server.assertIdle(3);
    }

    @Interleaved
    void aCallerThatIsInterruptedAtAnyPointLeavesNothing() {
        Server server = new Server();
        DistributedLock lock = server.client().lock("x");
        CompletableFuture<Thread> caller = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger(1);
        Schedule.together(
                () -> holdOnce(server, lock),
                () -> {
                    caller.complete(Thread.currentThread());
                    try {
                        Schedule.pause();
                        calls.incrementAndGet();
                        holdOnce(server, lock);
                    } catch (InterruptedException expected) {
                        if (expected.getMessage() != null) calls.decrementAndGet(); // before it asked
                    }
                },
                () -> {
                    Schedule.await("the caller", caller::isDone);
                    Schedule.pause();
                    caller.join().interrupt();
                });
        server.assertIdle(calls.get());
    }

    @Interleaved
    void aTimeoutAndAGrantDoNotBothCount() {
        Server server = new Server();
        DistributedLock lock = server.client().lock("x");
        Schedule.Task impatient = () -> lock.tryAcquire(Duration.ofMillis(1 + Schedule.random(300)))
                .ifPresent(lease -> {
                    server.hold(lease);
                    lease.close();
                });
        Schedule.together(
                () -> holdOnce(server, lock),
                impatient,
                impatient,
                () -> lock.tryAcquire().ifPresent(LockLease::close));
        server.assertIdle(4);
    }

    @Interleaved
    void nothingIsHeldAfterClosing() {
        Server server = new Server();
        Locks client = server.client();
        AtomicInteger calls = new AtomicInteger();
        AtomicBoolean isClosed = new AtomicBoolean();
        Schedule.Task caller = () -> {
            try {
                while (true) {
                    calls.incrementAndGet();
                    try (LockLease lease = client.lock("x").acquire()) {
                        server.hold(lease);
                        if (isClosed.get())
                            assertThat(lease.isHeld()).as("after closing").isFalse();
                    }
                }
            } catch (IllegalStateException closed) {
                assertThat(closed).hasMessage("this client is closed");
            }
        };
        Schedule.together(caller, caller, () -> {
            Schedule.pause();
            client.close();
            isClosed.set(true);
        });
        server.assertIdle(calls.get());
    }

    @Interleaved
    void threadsThatNeedSeveralLocksDoNotWaitForEachOther() {
        Server server = new Server();
        Locks client = server.client();
        Schedule.Task both = () -> {
            try (MultiLease leases = client.all("x", "y").acquire()) {
                server.hold(leases.leases().get(0));
                Schedule.pause();
            }
        };
        Schedule.together(both, both, holdsTwice(server, client.lock("x")));
        server.assertIdle(6);
    }

    @Interleaved
    void severalThatAreCancelledAtAnyPointLeaveNothing() {
        Server server = new Server();
        Locks client = server.client();
        Schedule.Task cancelled = () -> {
            CompletableFuture<MultiLease> call =
                    client.all("x", "y").acquireAsync().toCompletableFuture();
            Schedule.pause();
            if (!call.cancel(true)) call.join().close();
        };
        Schedule.together(cancelled, cancelled, holdsTwice(server, client.lock("y")));
        server.assertIdle();
    }

    @Interleaved
    void aNewConnectionTakesNothingFromAnybody() {
        Server server = new Server();
        DistributedLock one = server.client().lock("x");
        DistributedLock other = server.client().lock("x");
        Schedule.together(holdsTwice(server, one), holdsTwice(server, one), holdsTwice(server, other), () -> {
            Schedule.pause();
            server.reconnect();
            Schedule.pause();
            server.reconnect();
        });
        server.assertIdle(6);
    }
}
