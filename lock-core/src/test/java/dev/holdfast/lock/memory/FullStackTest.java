package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A request recurses without end, and calls the library at each of its last depths. It may fail, but harms no other call. */
@Tag("long")
class FullStackTest {

    private static final int DEPTHS = 700;
    private static final int STACK_BYTES = 256 * 1024;

    @Test
    void aMutexIsNeverLeftLocked() throws Exception {
        Mutex mutex = new Mutex();
        callAtEachDepth(DEPTHS, _ -> () -> {
            mutex.lock();
            try {
                TimeSource.system().nanos();
            } finally {
                mutex.unlock();
            }
        });
        assertThat(mutex.isLocked()).isFalse();
    }

    @Test
    void theMutexOfANameIsNeverLeftLocked() throws Exception {
        Locks locks = Locks.on(new InMemoryLeaseStore());
        List<Lease> leases = new ArrayList<>();
        // Links the call's lambdas, which takes much more stack than the call.
        try (Lease first = locks.lock("first").acquire()) {
            first.whenLost();
        }
        // Few calls, because compiled code has inlined the frames between which the stack has to end.
        callAtEachDepth(80, room -> {
            leases.add(locks.lock("job" + room).acquireUninterruptibly());
            return leases.getLast()::whenLost;
        });
        onAThreadOfItsOwn(() -> leases.stream().map(Lease::release).toList());
        locks.close();
    }

    @Test
    void aReleaseThatOverflowsIsRepeatedByTheNextRenewal() throws Exception {
        VirtualTime time = new VirtualTime();
        try (Locks locks =
                Locks.builder(new InMemoryLeaseStore(time)).time(time).build()) {
            Lease[] leases = new Lease[DEPTHS];
            for (int i = 0; i < DEPTHS; i++) leases[i] = locks.lock("job" + i).acquire();
            AtomicInteger begun = new AtomicInteger();
            // Closer to the end, the error comes before the library can record the call.
            callAtEachDepth(DEPTHS, room -> room < 20 ? leases[room]::isHeld : () -> release(leases[room], begun));
            assertThat(begun).as("releases that overflowed").hasPositiveValue();
            time.advance(Duration.ofSeconds(11));
            for (int i = 20; i < DEPTHS; i++) {
                assertThat(locks.lock("job" + i).tryAcquire().map(Lease::release))
                        .as("job" + i)
                        .isPresent();
            }
            for (Lease lease : leases) lease.close();
        }
    }

    @Test
    void anUpgradeThatOverflowsCanBeRepeated() throws Exception {
        VirtualTime time = new VirtualTime();
        try (Locks locks =
                Locks.builder(new InMemoryLeaseStore(time)).time(time).build()) {
            // Links the call's lambdas.
            var first = locks.readWriteLock("first");
            first.tryUpgrade(first.readLock().acquire()).orElseThrow().close();
            LockLease[] readers = new LockLease[DEPTHS];
            CompletionStage<?>[] upgrades = new CompletionStage<?>[DEPTHS];
            callAtEachDepth(DEPTHS, room -> {
                var lock = locks.readWriteLock("job" + room);
                readers[room] = lock.readLock().acquireUninterruptibly();
                return () -> upgrades[room] = lock.tryUpgradeAsync(readers[room]);
            });
            time.settle();
            assertThat(upgrades).as("upgrades, null if they overflowed").containsNull();
            for (int i = 0; i < DEPTHS; i++) {
                if (upgrades[i] != null) assertThat(upgrades[i]).as("job" + i).isCompleted();
                else
                    assertThat(locks.readWriteLock("job" + i).tryUpgrade(readers[i]))
                            .as("job" + i)
                            .isPresent();
            }
        }
    }

    private static void release(Lease lease, AtomicInteger overflows) {
        try {
            lease.close();
        } catch (StackOverflowError e) {
            overflows.incrementAndGet();
        }
    }

    /** @param calls gives the call that is made with so many frames left */
    private static void callAtEachDepth(int depths, IntFunction<Runnable> calls) throws Exception {
        onAThreadOfItsOwn(() -> {
            // From the greatest distance, so that classes are loaded while there is room.
            for (int room = depths - 1; room >= 0; room--) descend(room, calls.apply(room));
            return true;
        });
    }

    /** Returns the number of frames between this one and the end of the stack. */
    @SuppressWarnings("InfiniteRecursion") // it ends with the stack
    private static int descend(int room, Runnable call) {
        int left;
        try {
            left = descend(room, call) + 1;
        } catch (StackOverflowError e) {
            left = 0;
        }
        try {
            if (left == room) call.run();
        } catch (StackOverflowError expected) {
            // The call may fail.
        }
        return left;
    }

    /** Fails if the work hangs. */
    private static void onAThreadOfItsOwn(Callable<?> work) throws Exception {
        FutureTask<?> task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().stackSize(STACK_BYTES).start(task);
        task.get(60, TimeUnit.SECONDS);
    }
}
