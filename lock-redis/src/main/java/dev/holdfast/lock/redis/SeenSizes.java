package dev.holdfast.lock.redis;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * What the server last reported about the semaphores in use here. Each request carries it, so that a server that has
 * lost its data gets the size back, and does not refuse a size that it accepted before. An LRU cache; thread-safe.
 */
final class SeenSizes {

    private static final int CAPACITY = 1024;

    /** A semaphore, and the size that its user names. */
    private record Use(String name, int asked) {}

    private final ReentrantLock mutex = new ReentrantLock();

    /** The values are {@code "SIZE FIRST"}, see {@code share_size.lua}. */
    private final Map<Use, String> seen = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns the argument for the scripts; empty if the server has not accepted this size from here. */
    String of(String name, int asked) {
        mutex.lock();
        try {
            return seen.getOrDefault(new Use(name, asked), "");
        } finally {
            mutex.unlock();
        }
    }

    /** Records the reply to a request that named the size {@code asked} and was accepted. */
    void accepted(String name, int asked, String sizes) {
        if (sizes.isEmpty()) return;
        mutex.lock();
        try {
            seen.put(new Use(name, asked), sizes);
            if (seen.size() > CAPACITY) seen.remove(seen.keySet().iterator().next());
        } finally {
            mutex.unlock();
        }
    }

    /** Records the reply to a resize, which applies to all users of the name. */
    void resized(String name, int size, String sizes) {
        mutex.lock();
        try {
            seen.replaceAll((use, before) -> use.name().equals(name) ? sizes : before);
            accepted(name, size, sizes);
        } finally {
            mutex.unlock();
        }
    }
}
