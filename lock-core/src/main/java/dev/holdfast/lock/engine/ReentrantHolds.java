package dev.holdfast.lock.engine;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.HoldTable;
import dev.holdfast.lock.internal.Mutex;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * What each thread holds through the JDK's lock interfaces, by name. All views of one client share it.
 *
 * <p>A thread-local keeps the holds, so that they can be found abandoned after their thread has died. But a thread that
 * never unlocks may outlive the client, and the application with it, as the threads of an application server do. The
 * thread-local therefore refers to a JDK object, which is emptied when the client is closed: no class of the library
 * stays reachable.
 */
public final class ReentrantHolds {

    private final ThreadLocal<AtomicReference<@Nullable HoldTable<Subject, ReentrantHold>>> boxes = new ThreadLocal<>();

    private final ReentrantLock mutex = new Mutex();

    /**
     * The boxes of all threads that hold something. After the client was closed, also what was in them: the threads still
     * have to unlock it.
     */
    private final Map<
                    AtomicReference<@Nullable HoldTable<Subject, ReentrantHold>>,
                    @Nullable HoldTable<Subject, ReentrantHold>>
            known = new WeakHashMap<>();

    private boolean closed;

    /** Null if this thread has not locked it. If the thread has lost its hold, the result has no present hold. */
    @Nullable
    ReentrantHold get(Subject subject) {
        HoldTable<Subject, ReentrantHold> mine = mine();
        return mine == null ? null : mine.get(subject);
    }

    void put(Subject subject, LockLease lease) {
        HoldTable<Subject, ReentrantHold> mine = mine();
        if (mine == null) mine = begun();
        mine.put(subject, new ReentrantHold(lease, mine.get(subject)));
    }

    /** The hold that this thread may rely on; null if there is none, or it was lost. */
    @Nullable
    ReentrantHold held(Subject subject) {
        ReentrantHold mine = get(subject);
        return mine != null && mine.isCertain() ? mine : null;
    }

    /** Whether this thread may have locked a name of which nothing is recorded any more. */
    boolean forgotLosses() {
        HoldTable<Subject, ReentrantHold> mine = mine();
        return mine != null && mine.forgotLosses();
    }

    /** Removes the hold, and the thread-local of a thread that holds nothing else. */
    void remove(Subject subject) {
        HoldTable<Subject, ReentrantHold> mine = mine();
        if (mine == null) return;
        mine.remove(subject);
        if (mine.isEmpty()) end();
    }

    /** Empties the thread-locals of all threads, so that none refers to a class of the library. */
    public void close() {
        mutex.lock();
        try {
            closed = true;
            known.replaceAll((box, before) -> {
                HoldTable<Subject, ReentrantHold> held = box.getAndSet(null);
                return held == null ? before : held;
            });
        } finally {
            mutex.unlock();
        }
    }

    private @Nullable HoldTable<Subject, ReentrantHold> mine() {
        AtomicReference<@Nullable HoldTable<Subject, ReentrantHold>> box = boxes.get();
        if (box == null) return null;
        HoldTable<Subject, ReentrantHold> mine = box.get();
        if (mine != null) return mine;
        mutex.lock();
        try {
            return known.get(box);
        } finally {
            mutex.unlock();
        }
    }

    private HoldTable<Subject, ReentrantHold> begun() {
        HoldTable<Subject, ReentrantHold> mine = new HoldTable<>(ReentrantHold::isHeld);
        AtomicReference<@Nullable HoldTable<Subject, ReentrantHold>> box = new AtomicReference<>();
        mutex.lock();
        try {
            if (!closed) box.set(mine);
            known.put(box, closed ? mine : null);
        } finally {
            mutex.unlock();
        }
        boxes.set(box);
        return mine;
    }

    private void end() {
        mutex.lock();
        try {
            known.remove(boxes.get());
        } finally {
            mutex.unlock();
        }
        boxes.remove();
    }
}
