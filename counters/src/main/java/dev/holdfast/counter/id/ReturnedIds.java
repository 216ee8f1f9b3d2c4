package dev.holdfast.counter.id;

import dev.holdfast.lock.internal.Mutex;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Detects the ids that a store issues again after it has lost data. Replies are handled out of order, so the highest id alone cannot
 * tell. A request must get a larger id than all that had arrived when it began, its <i>floor</i>, and none that has arrived since.
 * Thread-safe.
 */
final class ReturnedIds {

    private final ReentrantLock lock = new Mutex();

    /** The number of requests in flight for each floor. */
    private final TreeMap<Long, Integer> floors = new TreeMap<>();

    /** The returned ids above the lowest of these floors. */
    private final TreeSet<Long> recent = new TreeSet<>();

    private volatile long highest;

    ReturnedIds(long first) {
        highest = first - 1;
    }

    /** The highest returned id, or the number before the first. */
    long highest() {
        return highest;
    }

    /** Begins a request, and returns its floor, which the caller must pass to {@link #end}. */
    long begin() {
        lock.lock();
        try {
            floors.merge(highest, 1, Integer::sum);
            return highest;
        } finally {
            lock.unlock();
        }
    }

    /** Ends a request, and returns whether its id is new. A request that has failed passes its floor as the id. */
    boolean end(long floor, long id) {
        lock.lock();
        try {
            boolean isNew = id > floor && recent.add(id);
            highest = Math.max(highest, id);
            floors.computeIfPresent(floor, (same, requests) -> requests == 1 ? null : requests - 1);
            long lowest = floors.isEmpty() ? highest : floors.firstKey();
            while (!recent.isEmpty() && recent.first() <= lowest) recent.pollFirst();
            return isNew;
        } finally {
            lock.unlock();
        }
    }
}
