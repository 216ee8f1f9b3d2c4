package dev.holdfast.lock.engine;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.internal.grace.ReclaimingStore;
import dev.holdfast.lock.internal.grace.ReclaimingStore.NameState;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Reads the names of a client's {@linkplain PausedTry paused tries}: each at once, and then all of them periodically.
 *
 * <p>Invariant: the next batch waits for the replies to the last one, or for one interval. So however many tries pause, a reclaim never
 * queues behind a backlog of reads. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a batch never fails
final class NameWatcher {

    private static final int MAX_BATCH = 100;
    private static final long INTERVAL = Duration.ofMillis(250).toNanos();

    /** Stretches the interval for many names, which on a cluster are one command each. */
    private static final long INTERVAL_PER_NAME = Duration.ofMillis(1).toNanos() / 5;

    /** Is called without any mutex held, except {@link #subject} and {@link #hasEnded}. */
    interface Watch {

        Subject subject();

        /** Once true, it stays true. */
        boolean hasEnded();

        /** Receives the reply to a read that was sent at this time. */
        void saw(NameState state, long sent);

        /** The client that may only retain the lock has replied that it is in use. */
        void inUse();
    }

    final ReclaimingStore store;

    private final String clientId;
    private final TimeSource time;
    private final TimerQueue timers;
    private final TimerQueue.Timer timer = new TimerQueue.Timer(this::readNextBatch);
    private final ReentrantLock mutex = new Mutex();
    private Map<Subject, List<Watch>> watches = new HashMap<>();
    private Set<Watch> due = new LinkedHashSet<>();
    private long nextRound;

    /** The batch whose replies are awaited. */
    private @Nullable Object inFlight;

    NameWatcher(ReclaimingStore store, String clientId, TimeSource time, TimerQueue timers) {
        this.store = store;
        this.clientId = clientId;
        this.time = time;
        this.timers = timers;
    }

    void add(Watch watch) {
        mutex.lock();
        try {
            if (watches.isEmpty()) nextRound = time.nanos() + INTERVAL;
            watches.computeIfAbsent(watch.subject(), absent -> new ArrayList<>(1))
                    .add(watch);
            if (inFlight == null && due.isEmpty()) timers.set(timer, time.nanos(), 0);
            due.add(watch);
        } finally {
            mutex.unlock();
        }
    }

    void inUse(Subject subject) {
        List<Watch> ofName;
        mutex.lock();
        try {
            ofName = List.copyOf(watches.getOrDefault(subject, List.of()));
        } finally {
            mutex.unlock();
        }
        for (Watch watch : ofName) if (!watch.hasEnded()) watch.inUse();
    }

    void stop() {
        timers.cancel(timer);
    }

    private void readNextBatch() {
        List<Watch> batch;
        Object id = new Object();
        mutex.lock();
        try {
            long now = time.nanos();
            if (now - nextRound >= 0) beginRound(now);
            batch = takeBatch();
            inFlight = batch.isEmpty() ? null : id;
            if (!watches.isEmpty()) timers.set(timer, batch.isEmpty() ? nextRound : now + INTERVAL, 0);
        } finally {
            mutex.unlock();
        }
        if (!batch.isEmpty()) read(batch).thenRun(() -> replied(id));
    }

    private void beginRound(long now) {
        watches.values().removeIf(ofName -> {
            ofName.removeIf(Watch::hasEnded);
            due.addAll(ofName);
            return ofName.isEmpty();
        });
        nextRound = now + Math.max(INTERVAL, watches.size() * INTERVAL_PER_NAME);
        if (!watches.isEmpty()) return;
        // A hash table never shrinks.
        watches = new HashMap<>();
        due = new LinkedHashSet<>();
    }

    private List<Watch> takeBatch() {
        List<Watch> batch = new ArrayList<>();
        Set<Subject> names = new HashSet<>();
        for (Iterator<Watch> each = due.iterator(); each.hasNext() && names.size() < MAX_BATCH; each.remove()) {
            Watch watch = each.next();
            if (watch.hasEnded()) continue;
            batch.add(watch);
            names.add(watch.subject());
        }
        return batch;
    }

    @SuppressWarnings("ReferenceEquality") // The id is a token that has only an identity.
    private void replied(Object id) {
        mutex.lock();
        try {
            if (inFlight != id) return;
            inFlight = null;
            timers.set(timer, due.isEmpty() ? nextRound : time.nanos(), 0);
        } finally {
            mutex.unlock();
        }
    }

    /** Reads the names of these watches now. Completes normally, also if the reads fail. */
    CompletableFuture<?> read(List<Watch> batch) {
        Map<Subject, List<Watch>> byName = new LinkedHashMap<>();
        for (Watch watch : batch)
            byName.computeIfAbsent(watch.subject(), absent -> new ArrayList<>(1))
                    .add(watch);
        long sent = time.nanos();
        return Futures.ask(() -> {
                    Iterator<CompletionStage<NameState>> replies = store.readAll(List.copyOf(byName.keySet()), clientId)
                            .iterator();
                    List<CompletableFuture<?>> handled = new ArrayList<>();
                    for (List<Watch> ofName : byName.values())
                        handled.add(replies.next()
                                .thenAccept(state -> show(ofName, state, sent))
                                .toCompletableFuture());
                    return CompletableFuture.allOf(handled.toArray(CompletableFuture<?>[]::new));
                })
                .handle((done, failure) -> true);
    }

    private static void show(List<Watch> ofName, NameState state, long sent) {
        for (Watch watch : ofName) if (!watch.hasEnded()) watch.saw(state, sent);
    }
}
