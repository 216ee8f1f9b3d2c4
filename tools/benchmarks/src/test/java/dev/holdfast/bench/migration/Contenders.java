package dev.holdfast.bench.migration;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.PlainLock;
import dev.holdfast.rig.LocalRedis;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Two threads that take a plain lock again and again, so that one of them always waits for it. Under the lock they add one to
 * the key {@code KEY:sum} by a read and a later write, which loses updates if another holder overlaps.
 */
final class Contenders implements AutoCloseable {

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicInteger holds = new AtomicInteger();
    private final List<CompletableFuture<Void>> threads;

    Contenders(LocalRedis server, PlainLock lock) {
        Runnable loop = () -> {
            while (!stopped.get()) {
                Lease lease = lock.acquireUninterruptibly();
                try {
                    addSlowly(server, lock.key());
                    holds.incrementAndGet();
                } finally {
                    lease.close();
                }
            }
        };
        threads = Stream.generate(() -> CompletableFuture.runAsync(loop, task -> new Thread(task).start()))
                .limit(2)
                .toList();
    }

    static void addSlowly(LocalRedis server, String key) {
        long value = Long.parseLong(server.command("INCRBY", key + ":sum", "0"));
        LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        server.command("SET", key + ":sum", Long.toString(value + 1));
    }

    int holds() {
        return holds.get();
    }

    @Override
    public void close() {
        stopped.set(true);
        threads.forEach(CompletableFuture::join);
    }
}
