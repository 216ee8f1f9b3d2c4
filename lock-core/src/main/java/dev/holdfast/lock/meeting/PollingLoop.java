package dev.holdfast.lock.meeting;

import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a query until it is ended: at an interval, and at once when {@link #ask()} is called. Only one request is
 * under way at a time; requests are numbered from 1. If the store fails, the next request follows soon, until the
 * patience is over. The methods of the query are called without the mutex.
 *
 * @param <A> the type of the answer
 */
final class PollingLoop<A> {

    private static final long FAILURE_PAUSE = 100_000_000;

    /** Sends the requests and receives the answers. */
    interface Query<A> {

        CompletionStage<A> ask();

        /** The answer to the request with this number. */
        void answered(long number, A answer);

        /** A request failed; the next one follows soon. */
        void failed(long number, Throwable failure);

        /** The loop has ended without a further answer. */
        void gaveUp(Throwable failure);
    }

    private final TimeSource time;
    private final long interval;
    private final long patience;
    private final Query<A> query;
    private final ReentrantLock mutex = new Mutex();
    private final CompletableFuture<Void> idle = new CompletableFuture<>();
    private long asked;
    private boolean asking;
    private boolean askAgain;
    private boolean ended;
    private boolean failing;
    private long failingSince;
    private final TimerQueue timers;
    private final TimerQueue.Timer timer = new TimerQueue.Timer(this::ask);

    PollingLoop(TimeSource time, long intervalNanos, Duration patience, Query<A> query) {
        this.time = time;
        this.timers = new TimerQueue(time);
        this.interval = intervalNanos;
        this.patience = patience.toNanos();
        this.query = query;
    }

    /** The number of the last request. Requests with a higher number are sent after this call. */
    long asked() {
        mutex.lock();
        try {
            return asked;
        } finally {
            mutex.unlock();
        }
    }

    /** Sends a request now, or as soon as the current one has completed. */
    void ask() {
        long number;
        mutex.lock();
        try {
            if (ended) return;
            askAgain = asking;
            if (asking) return;
            asking = true;
            number = ++asked;
            timers.cancel(timer);
        } finally {
            mutex.unlock();
        }
        Futures.ask(query::ask)
                .whenComplete((answer, failure) -> timers.insistOn(() -> completed(number, answer, failure)));
    }

    /** Ends the loop. The stage completes when no request is under way. */
    CompletionStage<Void> end() {
        boolean isIdle;
        mutex.lock();
        try {
            ended = true;
            isIdle = !asking;
            timers.cancel(timer);
            timers.disarmIfEmpty();
        } finally {
            mutex.unlock();
        }
        if (isIdle) idle.complete(null);
        return idle;
    }

    private void completed(long number, @Nullable A answer, @Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Futures.cause(failure);
        boolean over;
        boolean last;
        mutex.lock();
        try {
            over = ended;
            last = cause != null && !mayRetry(cause);
            if (cause == null) failing = false;
            if (last) ended = true;
        } finally {
            mutex.unlock();
        }
        if (!over) {
            if (last) query.gaveUp(cause);
            else if (cause != null) query.failed(number, cause);
            else query.answered(number, answer);
        }
        next(cause != null);
    }

    private boolean mayRetry(Throwable cause) {
        long now = time.nanos();
        if (!failing) failingSince = now;
        failing = true;
        return Failures.isTransient(cause) && now - failingSince < patience;
    }

    private void next(boolean failed) {
        boolean now = false;
        boolean over;
        mutex.lock();
        try {
            over = ended;
            if (!over && askAgain && !failed) now = true;
            else if (!over) timers.set(timer, time.nanos() + (failed ? FAILURE_PAUSE : interval), 0);
            asking = false;
        } finally {
            mutex.unlock();
        }
        if (over) idle.complete(null);
        else if (now) ask();
    }
}
