package dev.holdfast.redis.connection;

import dev.holdfast.lock.spi.TimeSource;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How long this JVM was at work itself while somebody waited for a connection, in the first minute. The first connection
 * loads thousands of classes. Where several JVMs start at once, that takes longer than any sensible timeout, and says
 * nothing about the server.
 *
 * <p>Safe for use by many threads, of which one waits.
 */
final class StartupWork {

    private static final long BEGUN = TimeSource.system().nanos();
    private static final long STARTUP = Duration.ofMinutes(1).toNanos();

    /** A thread that waits for a server needs less than this part of the time. */
    private static final int IDLE_PART = 100;

    private final long begun;
    private @Nullable ThreadMXBean threads;
    private long lastLook = TimeSource.system().nanos();
    private long knownCpu;
    private volatile long nanos;

    StartupWork() {
        this(BEGUN);
    }

    /** @param begun when the first minute began */
    StartupWork(long begun) {
        this.begun = begun;
    }

    /** The time so far. */
    long nanos() {
        return nanos;
    }

    /** Adds the time since the last call if threads of this JVM have worked in it. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes
    void look() {
        long now = TimeSource.system().nanos();
        if (now - begun > STARTUP) return;
        long cpu = cpu();
        long passed = now - lastLook;
        if (cpu - knownCpu > passed / IDLE_PART) nanos += passed;
        lastLook = now;
        knownCpu = cpu;
    }

    /** The processor time of all threads that live, in nanoseconds; 0 where nobody measures it. */
    private long cpu() {
        try {
            if (threads == null) threads = ManagementFactory.getThreadMXBean();
            if (!threads.isThreadCpuTimeSupported() || !threads.isThreadCpuTimeEnabled()) return 0;
            long sum = 0;
            for (long thread : threads.getAllThreadIds()) sum += Math.max(0, threads.getThreadCpuTime(thread));
            return sum;
        } catch (LinkageError e) {
            // A runtime without the module java.management.
            return 0;
        }
    }
}
