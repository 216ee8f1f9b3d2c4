package dev.holdfast.lock.engine;

import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.AsyncLog;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Warns once when a client uses about 10 000 different names within an hour, each of which leaves a token key in Redis. The number is
 * estimated by linear counting (Whang et al., 1990) in a bitmap of 1 kB.
 *
 * <p>Thread-safe: a race at the start of an hour may lose a few names.
 */
final class TokenMemoryWarning {

    private static final System.Logger LOG = AsyncLog.of(TokenMemoryWarning.class.getName());

    private static final int NAMES = 10_000;
    private static final int BYTES_PER_NAME = 145;
    private static final long HOUR = Duration.ofHours(1).toNanos();
    private static final int BITS = 8192;

    /** How many bits that many names are expected to set. */
    private static final int THRESHOLD = (int) (BITS * (1 - Math.exp(-(double) NAMES / BITS)));

    private record Window(long start, AtomicLongArray bitmap, AtomicInteger setBits) {}

    private volatile @Nullable Window window;
    private volatile boolean enabled;

    TokenMemoryWarning(boolean enabled) {
        this.enabled = enabled;
    }

    void count(String name, long now) {
        if (!enabled) return;
        Window current = window;
        if (current == null || now - current.start >= HOUR)
            window = current = new Window(now, new AtomicLongArray(BITS / Long.SIZE), new AtomicInteger());
        int bit = bitOf(name);
        int word = bit / Long.SIZE;
        long mask = 1L << (bit % Long.SIZE);
        boolean isNew = (current.bitmap.get(word) & mask) == 0
                && (current.bitmap.getAndUpdate(word, bits -> bits | mask) & mask) == 0;
        if (isNew && current.setBits.incrementAndGet() == THRESHOLD) {
            enabled = false;
            warn(Duration.ofNanos(now - current.start).toSeconds() + 1);
        }
    }

    /** Mixes the hash code, because the estimate assumes random collisions, which consecutive ids do not have. */
    private static int bitOf(String name) {
        long hash = name.hashCode() * 0x9E3779B97F4A7C15L;
        return (int) (((hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L) >>> 40) % BITS;
    }

    private static void warn(long seconds) {
        long megabytes = Locks.MAX_TOKEN_MEMORY.toSeconds() * NAMES * BYTES_PER_NAME / seconds / 1_000_000;
        LOG.log(
                Level.WARNING,
                "This client has locked about " + NAMES + " different names within " + seconds
                        + " s, and Redis keeps the"
                        + " fencing token of each for 48 h. If new names keep coming at this rate, that takes about "
                        + megabytes + " MB. Provide that memory, or lower tokenMemory (Spring: holdfast.token-memory),"
                        + " but keep it above any backward step of the server's clock."
                        + " A semaphore also keeps its size for 48 h, whatever that setting.");
    }
}
