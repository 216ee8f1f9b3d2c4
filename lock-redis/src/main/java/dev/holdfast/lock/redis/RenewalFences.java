package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.internal.grace.ReclaimingStore.Reclaim;
import dev.holdfast.lock.spi.OwnerId;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * For each permit and each side of a read/write lock, the name's latest grant number at its last renewal. Others get numbers while such
 * a lease lasts, and those up to that one cannot have ended it. An entry lasts as long as its lease is referenced. Thread-safe.
 */
final class RenewalFences {

    private final ReentrantLock mutex = new Mutex();
    private final Map<OwnerId, Long> byHolder = new WeakHashMap<>();

    /** Records the reply of {@code share_renew.lua} that has confirmed this holder. */
    void record(OwnerId holder, List<String> reply) {
        Long fence = Long.valueOf(reply.get(1));
        mutex.lock();
        try {
            byHolder.put(holder, fence);
        } finally {
            mutex.unlock();
        }
    }

    /** Returns the reclaim, changed so that the grants up to its last renewal do not stop it. */
    Reclaim applyTo(Reclaim reclaim) {
        mutex.lock();
        try {
            return reclaim.tolerating(byHolder.getOrDefault(reclaim.owner(), 0L));
        } finally {
            mutex.unlock();
        }
    }
}
