package dev.holdfast.lock.redis;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The semaphore sizes that the server has accepted from this client. A server that has lost its data must not refuse them, so
 * each request says whether its size is among them. An LRU set; thread-safe.
 */
final class UsedSizes {

    private static final int CAPACITY = 1024;

    private record Use(String name, int size) {}

    private final ReentrantLock mutex = new ReentrantLock();
    private final Set<Use> used = new LinkedHashSet<>();

    /** Returns the scripts' argument {@code used}: see {@code share_size.lua}. */
    String argument(String name, int size) {
        mutex.lock();
        try {
            return used.contains(new Use(name, size)) ? "1" : "";
        } finally {
            mutex.unlock();
        }
    }

    void accepted(String name, int size) {
        Use use = new Use(name, size);
        mutex.lock();
        try {
            used.remove(use);
            used.add(use);
            if (used.size() > CAPACITY) used.remove(used.iterator().next());
        } finally {
            mutex.unlock();
        }
    }
}
