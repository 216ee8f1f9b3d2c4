package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Mutex;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The semaphore sizes that the server has accepted from this client. A server that has lost its data must not refuse them, so
 * each request says whether its size is among them. An LRU map to the size in force; thread-safe.
 */
final class UsedSizes {

    private static final System.Logger LOG = AsyncLog.of(RedisLeaseStore.class.getName());
    private static final int CAPACITY = 1024;

    private record Use(String name, int size) {}

    private final ReentrantLock mutex = new Mutex();
    private final Map<Use, Integer> used = new LinkedHashMap<>();

    /** Returns the scripts' argument {@code used}: see {@code share_size.lua}. */
    String argument(String name, int size) {
        mutex.lock();
        try {
            return used.containsKey(new Use(name, size)) ? "1" : "";
        } finally {
            mutex.unlock();
        }
    }

    int inForce(String name, int size) {
        mutex.lock();
        try {
            return used.getOrDefault(new Use(name, size), size);
        } finally {
            mutex.unlock();
        }
    }

    void accepted(String name, int size, int inForce) {
        Use use = new Use(name, size);
        Integer before;
        mutex.lock();
        try {
            before = used.remove(use);
            used.put(use, inForce);
            if (used.size() > CAPACITY) used.remove(used.keySet().iterator().next());
        } finally {
            mutex.unlock();
        }
        if (inForce != size && (before == null || before != inForce))
            LOG.log(
                    Level.WARNING,
                    "Semaphore \"{0}\" was resized to {1,number,#} permits, which applies instead of the {2,number,#} in the"
                            + " code. Change the code, or call resize({2,number,#})",
                    name,
                    inForce,
                    size);
    }
}
