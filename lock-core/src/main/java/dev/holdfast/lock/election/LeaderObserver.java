package dev.holdfast.lock.election;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.internal.WarningThrottle;
import dev.holdfast.lock.spi.Check;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes who leads, without being a candidate. Polls the source at an interval and reports every change it finds. A
 * leadership that begins and ends between two polls is not reported. While the store cannot be reached, the last answer
 * remains, polling continues, and a warning is logged once a minute.
 *
 * <pre>{@code
 * LeaderObserver observer = LeaderObserver.builder(LeaderSource.of(holdfast.inspector(), "dispatcher"))
 *         .onChange(leader -> System.out.println("the leader is now " + leader))
 *         .start(); // close it at shutdown
 * }</pre>
 *
 * <p>An observation is always outdated: never use it to act as the leader, or to conclude that nobody else does.
 *
 * <p>Thread-safe. Close the observer to stop polling.
 */
public final class LeaderObserver implements AutoCloseable {

    private static final System.Logger LOG = AsyncLog.of(LeaderObserver.class.getName());

    private final LeaderSource source;
    private final Duration interval;
    private final TimeSource time;
    private final Consumer<Optional<Leader>> onChange;
    private final OrderedCallbacks callbacks;
    private final ReentrantLock mutex = new Mutex();
    private final WarningThrottle warnings = new WarningThrottle();
    private volatile Optional<Leader> last = Optional.empty();
    private boolean answered;
    private boolean closed;
    private final TimerQueue timers;
    private final TimerQueue.Timer next = new TimerQueue.Timer(this::ask);

    private LeaderObserver(Builder settings) {
        source = settings.source;
        interval = settings.interval;
        time = settings.time;
        timers = new TimerQueue(time);
        onChange = settings.onChange;
        callbacks = new OrderedCallbacks(settings.callbacks);
    }

    /**
     * Builds an observer.
     *
     * @param source is asked at each interval
     * @return a builder with the default settings
     */
    public static Builder builder(LeaderSource source) {
        return new Builder(Check.notNull("source", source));
    }

    /** {@return the last answer; empty before the first answer, or if nobody led} Local, no I/O. */
    public Optional<Leader> lastSeen() {
        return last;
    }

    /**
     * Asks the source now, without blocking. The answer is not reported to {@link Builder#onChange}.
     *
     * @return a stage with the leader; empty if nobody leads
     */
    public CompletionStage<Optional<Leader>> currentLeader() {
        return source.currentLeader();
    }

    /** Stops polling. Idempotent. A call of {@link Builder#onChange} that is under way is completed. */
    @Override
    public void close() {
        mutex.lock();
        try {
            closed = true;
            timers.cancel(next);
            timers.disarmIfEmpty();
        } finally {
            mutex.unlock();
        }
    }

    private void ask() {
        // The next poll starts after this answer, so answers cannot overtake each other.
        Futures.ask(source::currentLeader)
                .whenComplete((leader, failure) -> timers.insistOn(() -> answered(leader, failure)));
    }

    private void answered(@Nullable Optional<Leader> leader, @Nullable Throwable failure) {
        mutex.lock();
        try {
            if (closed) return;
            if (leader != null) record(leader);
            timers.set(next, time.nanos() + interval.toNanos(), 0);
        } finally {
            mutex.unlock();
        }
        callbacks.deliver();
        if (failure != null && warnings.tryAcquire(time.nanos())) warn(Futures.cause(failure));
    }

    private void warn(Throwable failure) {
        String election = source instanceof InspectorLeaderSource own ? " of '" + own.name() + "'" : "";
        LOG.log(
                Level.WARNING,
                "an observer cannot read the leader" + election + ", so it keeps the last known one and retries."
                        + " Check Redis, or close the observer if its client is closed",
                failure);
    }

    private void record(Optional<Leader> leader) {
        if (answered && leader.equals(last)) return;
        answered = true;
        last = leader;
        callbacks.add(() -> onChange.accept(leader));
    }

    /** Settings of an observer. Not thread-safe. */
    public static final class Builder {

        private final LeaderSource source;
        private Duration interval = Duration.ofSeconds(1);
        private Consumer<Optional<Leader>> onChange = leader -> {};
        private Executor callbacks = CallbackExecutors.DEFAULT;
        private TimeSource time = TimeSource.system();

        private Builder(LeaderSource source) {
            this.source = source;
        }

        /**
         * The pause between an answer and the next poll; 1 s by default.
         *
         * @param interval from 10 ms to 24 h
         * @return this builder
         */
        public Builder interval(Duration interval) {
            this.interval = Check.duration("interval", interval, Duration.ofMillis(10), Duration.ofHours(24));
            return this;
        }

        /**
         * Receives the first answer, and then every answer that differs from the previous one, one at a time and in
         * order. Exceptions are logged and otherwise ignored. A call that hangs blocks all later ones, without a
         * warning. Default: no action.
         *
         * @param onChange gets an empty value when nobody leads
         * @return this builder
         */
        public Builder onChange(Consumer<Optional<Leader>> onChange) {
            this.onChange = Check.notNull("onChange", onChange);
            return this;
        }

        /**
         * Runs {@link #onChange}. Default: daemon threads of the library.
         *
         * @param executor runs the calls
         * @return this builder
         */
        public Builder callbacks(Executor executor) {
            this.callbacks = Check.notNull("executor", executor);
            return this;
        }

        /**
         * The timer. Default: {@link TimeSource#system()}.
         *
         * @param time another one in tests
         * @return this builder
         */
        public Builder time(TimeSource time) {
            this.time = Check.notNull("time", time);
            return this;
        }

        /**
         * Starts an observer, which polls for the first time at once.
         *
         * @return the observer; close it at the end
         */
        public LeaderObserver start() {
            LeaderObserver observer = new LeaderObserver(this);
            observer.ask();
            return observer;
        }
    }
}
