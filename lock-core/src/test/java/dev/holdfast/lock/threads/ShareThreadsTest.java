package dev.holdfast.lock.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.interleaving.Interleaved;
import dev.holdfast.lock.interleaving.Schedule;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** Threads that hold a semaphore or a read/write lock together. */
@Tag("long")
class ShareThreadsTest {

    private static Schedule.Task takes(Server server, DistributedSemaphore semaphore, int permits) {
        return () -> {
            for (int i = 0; i < 2; i++)
                try (PermitLease lease = semaphore.acquire(permits)) {
                    server.hold(lease, (double) permits / semaphore.size());
                    Schedule.pause();
                }
        };
    }

    private static Schedule.Task holds(Server server, DistributedLock lock, double share) {
        return () -> {
            for (int i = 0; i < 2; i++)
                try (LockLease lease = lock.acquire()) {
                    server.hold(lease, share);
                    Schedule.pause();
                }
        };
    }

    @Interleaved
    void noMorePermitsAreHeldThanThereAre() {
        Server server = new Server();
        DistributedSemaphore one = server.client().semaphore("x", 2);
        DistributedSemaphore other = server.client().semaphore("x", 2);
        Schedule.together(takes(server, one, 1), takes(server, one, 1), takes(server, one, 2), takes(server, other, 1));
        server.assertIdle(8);
    }

    @Interleaved
    void parallelRequestsKeepTheLimitThroughACancellationAndAReconnect() {
        Server server = new Server();
        DistributedSemaphore one = server.client().semaphore("x", 4);
        DistributedSemaphore other = server.client().semaphore("x", 4);
        Schedule.Task cancels = () -> {
            CompletableFuture<PermitLease> call = one.acquireAsync().toCompletableFuture();
            if (!call.cancel(true)) call.join().close();
        };
        Schedule.Task takes = takes(server, one, 1);
        Schedule.together(takes, takes, takes, cancels, takes(server, other, 2), server::reconnect);
        server.assertIdle(9);
    }

    @Interleaved
    void noTryIsRefusedWhileThereIsAPermitForEachThread() {
        Server server = new Server();
        DistributedSemaphore semaphore = server.client().semaphore("x", 3);
        Schedule.Task tries = () -> {
            for (int i = 0; i < 3; i++) {
                Optional<PermitLease> permit = semaphore.tryAcquire();
                // A schedule may let leases expire, whose releases are not awaited.
                if (server.time.elapsedNanos() == 0) assertThat(permit).isPresent();
                permit.ifPresent(PermitLease::close);
            }
        };
        Schedule.together(tries, tries, tries);
        server.assertIdle(9);
    }

    @Interleaved
    void readersHoldTogetherAndWritersAlone() {
        Server server = new Server();
        DistributedReadWriteLock one = server.client().readWriteLock("x");
        DistributedReadWriteLock other = server.client().readWriteLock("x");
        Schedule.together(
                holds(server, one.readLock(), 0.1),
                holds(server, one.readLock(), 0.1),
                holds(server, one.writeLock(), 1),
                holds(server, other.readLock(), 0.1));
        server.assertIdle(8);
    }

    @Interleaved
    void aReaderThatBecomesAWriterHoldsAlone() {
        Server server = new Server();
        DistributedReadWriteLock lock = server.client().readWriteLock("x");
        Schedule.Task converts = () -> {
            try (LockLease read = lock.readLock().acquire()) {
                server.hold(read, 0.1);
                try (LockLease write = lock.tryUpgrade(read).orElse(null)) {
                    if (write == null) return;
                    server.hold(write, 1);
                    Schedule.pause();
                    try (LockLease readAgain = lock.downgrade(write)) {
                        server.hold(readAgain, 0.1);
                    }
                }
            }
        };
        Schedule.Task tries = () -> {
            try {
                converts.run();
            } catch (LeaseLostException | OutcomeUnknownException e) {
                // A schedule may pause a thread for longer than its lease.
                if (server.time.elapsedNanos()
                        < lock.writeLock().options().duration().toNanos() / 2) throw e;
            }
        };
        Schedule.together(tries, tries, holds(server, lock.writeLock(), 1));
        server.assertIdle();
    }
}
