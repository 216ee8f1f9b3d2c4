package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thread that waits for a lock that it holds. */
@Tag("long")
class SelfWaitTest {

    private final VirtualTime time = new VirtualTime();
    private final Locks locks =
            Locks.builder(new InMemoryLeaseStore(time)).time(time).build();

    @AfterEach
    void close() {
        locks.close();
    }

    private static Lease outerMethod(Callable<Lease> first, Callable<Lease> second) throws Exception {
        try (Lease outer = first.call()) {
            assertThat(outer.isHeld()).isTrue();
            return innerMethod(second);
        }
    }

    private static Lease innerMethod(Callable<Lease> second) throws Exception {
        return second.call();
    }

    /** The warnings of a minute in which a thread blocks in the second acquisition. */
    private List<String> warningsOf(Callable<Lease> first, Callable<Lease> second) throws InterruptedException {
        Thread thread = new Thread(new FutureTask<>(() -> outerMethod(first, second)), "worker");
        try (Logs logs = Logs.of(SelfWait.class.getName())) {
            thread.start();
            await().until(() -> Blocking.isWaiting(thread));
            time.advance(Duration.ofMinutes(1));
            return logs.warnings();
        } finally {
            thread.interrupt();
            thread.join();
        }
    }

    @Test
    void aNestedAcquisitionIsLoggedOnceWithBothPlaces() throws InterruptedException {
        assertThat(warningsOf(locks.lock("a")::acquire, locks.lock("a")::acquire))
                .singleElement()
                .asString()
                .contains("'worker' waits for lock 'a'", "asJavaLock()", "LockTemplate", "outerMethod", "innerMethod")
                .as("the source is the logger, not the thread that writes")
                .contains(SelfWait.class.getName())
                .doesNotContain("AsyncLog");
    }

    @Test
    void soIsOneOfAPlainLock() throws InterruptedException {
        assertThat(warningsOf(locks.plainLock("a")::acquire, locks.plainLock("a")::acquire))
                .singleElement()
                .asString()
                .as("a plain lock has no such method")
                .doesNotContain("asJavaLock()", "LockTemplate");
    }

    @Test
    void aNestedWriteIsNotSentToTheTemplateWhichTakesAnotherLock() throws InterruptedException {
        var write = locks.readWriteLock("a").writeLock();
        assertThat(warningsOf(write::acquire, write::acquire))
                .singleElement()
                .asString()
                .contains("asJavaLock()")
                .doesNotContain("LockTemplate");
    }

    @Test
    void soIsAReaderThatWaitsToWrite() throws InterruptedException {
        var both = locks.readWriteLock("a");
        assertThat(warningsOf(both.readLock()::acquire, both.writeLock()::acquire))
                .singleElement()
                .asString()
                .contains("waits for write 'a' while it holds read 'a'", "tryUpgrade()");
    }

    @Test
    void aWaitForAnotherThreadIsNotLogged() throws InterruptedException {
        try (Lease held = locks.lock("a").acquire()) {
            assertThat(warningsOf(locks.lock("b")::acquire, locks.lock("a")::acquire))
                    .isEmpty();
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    void aNestedReadBehindAWriterIsLogged() throws InterruptedException {
        var both = locks.readWriteLock("a");
        assertThat(warningsOf(both.readLock()::acquire, () -> {
                    both.writeLock().acquireAsync();
                    return both.readLock().acquire();
                }))
                .singleElement()
                .asString()
                .contains("waits for read 'a' while it holds read 'a'", "waiting writer", "asJavaLock()");
    }

    @Test
    void aNestedReadThatWaitsForASlowStoreIsNotLogged() throws InterruptedException {
        FaultyStore store = new FaultyStore(new InMemoryLeaseStore(time));
        Locks slow = Locks.builder(store).time(time).build();
        var read = slow.readWriteLock("a").readLock();
        assertThat(warningsOf(read::acquire, () -> {
                    time.advance(Duration.ofSeconds(8));
                    store.fault(FaultyStore.Fault.HELD_REQUEST);
                    return read.acquire();
                }))
                .isEmpty();
        store.fault(FaultyStore.Fault.NONE);
        store.letGo();
        time.advance(Duration.ofMinutes(1));
        slow.close();
    }

    @Test
    void aReaderBehindAWriterThatWaitsForAnotherThreadIsNotLogged() throws InterruptedException {
        var both = locks.readWriteLock("a");
        try (Lease held = both.readLock().acquire()) {
            var writer = both.writeLock().acquireAsync().toCompletableFuture();
            assertThat(warningsOf(locks.lock("b")::acquire, both.readLock()::acquire))
                    .isEmpty();
            assertThat(held.isHeld()).isTrue();
            writer.cancel(false);
        }
    }

    @Test
    void theAdviceInsideAMultiLockIsToPassItsLease() throws InterruptedException {
        assertThat(warningsOf(locks.all("a", "b")::acquire, locks.lock("a")::acquire))
                .singleElement()
                .asString()
                .contains("pass its lease")
                .doesNotContain("asJavaLock()");
    }

    @Test
    void theAdviceForANestedMultiLockIsToAcquireAllNamesAtOnce() throws InterruptedException {
        assertThat(warningsOf(locks.lock("a")::acquire, locks.all("a", "b")::acquire))
                .singleElement()
                .asString()
                .contains("in one all(...)")
                .doesNotContain("asJavaLock()");
    }
}
