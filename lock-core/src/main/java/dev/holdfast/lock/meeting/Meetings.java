package dev.holdfast.lock.meeting;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.internal.Retries;
import dev.holdfast.lock.spi.Check;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * A client of a {@link MeetingStore}: creates latches and barriers by name. Open one client for each process and store,
 * and close it at the end. Thread-safe.
 */
public final class Meetings implements AutoCloseable {

    /** The largest number of participants of a latch or barrier. */
    public static final int MAX_SIZE = 100_000;

    private static final Duration LATCH_MEMORY = Duration.ofHours(24);
    private static final Duration ARRIVAL_LEASE = Duration.ofSeconds(10);

    private final MeetingClient client;

    private Meetings(MeetingClient client) {
        this.client = client;
    }

    /**
     * Opens a client with the default settings. Subscribes to the store, which may block; see {@link Builder#build()}.
     *
     * @param store where latches and barriers are; not closed with the client
     * @return the client; close it at the end
     */
    public static Meetings on(MeetingStore store) {
        return builder(store).build();
    }

    /**
     * Builds a client with other settings.
     *
     * @param store where latches and barriers are; not closed with the client
     * @return a builder with the default settings
     */
    public static Builder builder(MeetingStore store) {
        return new Builder(Check.notNull("store", store));
    }

    /**
     * {@return the latch of this name, kept for 24 h after the last participant counted down} No I/O.
     *
     * @param name not blank, at most 512 bytes in UTF-8, no control characters
     * @param size how many participants have to count down, from 1 to {@value #MAX_SIZE}
     */
    public DistributedLatch latch(String name, int size) {
        return latch(name, size, LATCH_MEMORY);
    }

    /**
     * {@return the latch of this name} No I/O.
     *
     * @param name not blank, at most 512 bytes in UTF-8, no control characters
     * @param size how many have to count down, from 1 to {@value #MAX_SIZE}
     * @param memory how long the latch is kept after the last participant counted down, from 1 s to 365 days
     */
    public DistributedLatch latch(String name, int size, Duration memory) {
        return new NamedLatch(
                client,
                Check.name("name", name),
                Check.range("size", size, 1, MAX_SIZE),
                Check.duration("memory", memory, Duration.ofSeconds(1), Check.MAX_WAIT));
    }

    /**
     * {@return the barrier of this name} An arrival lasts 10 s unless it is renewed. No I/O.
     *
     * @param name not blank, at most 512 bytes in UTF-8, no control characters
     * @param parties how many participants have to arrive, from 1 to {@value #MAX_SIZE}
     */
    public DistributedBarrier barrier(String name, int parties) {
        return barrier(name, parties, ARRIVAL_LEASE);
    }

    /**
     * {@return the barrier of this name} No I/O.
     *
     * @param name not blank, at most 512 bytes in UTF-8, no control characters
     * @param parties how many have to arrive, from 1 to {@value #MAX_SIZE}
     * @param lease how long the arrival of a crashed process still counts, from 1 s to 1 h
     */
    public DistributedBarrier barrier(String name, int parties, Duration lease) {
        return new NamedBarrier(
                client,
                Check.name("name", name),
                Check.range("parties", parties, 1, MAX_SIZE),
                Check.duration("lease", lease, Duration.ofSeconds(1), Duration.ofHours(1)));
    }

    /**
     * Fails all waiting callers, withdraws all arrivals, and blocks until the store has answered, for at most the
     * patience. Does not close the store, which the application opened. Idempotent.
     */
    @Override
    public void close() {
        client.close();
    }

    /** Settings of a client. */
    public static final class Builder {

        final MeetingStore store;
        Duration patience = Retries.DEFAULT_PATIENCE;
        Executor callbacks = CallbackExecutors.DEFAULT;
        TimeSource time = TimeSource.system();

        private Builder(MeetingStore store) {
            this.store = store;
        }

        /**
         * How long a call is retried while the store fails; 10 s by default. A request that was sent is waited for until
         * the store's own timeout, even beyond this time.
         *
         * @param patience longer than zero, at most 365 days
         * @return this builder
         */
        public Builder patience(Duration patience) {
            this.patience = Check.duration("patience", patience, Check.MAX_WAIT);
            return this;
        }

        /**
         * Runs the dependent stages of asynchronous calls. Default: daemon threads of the library, one for each
         * concurrent callback.
         *
         * @param executor must not run tasks on the calling thread
         * @return this builder
         */
        public Builder callbacks(Executor executor) {
            this.callbacks = Check.notNull("executor", executor);
            return this;
        }

        /**
         * The clock and the timer. Default: {@link TimeSource#system()}.
         *
         * @param time another one in tests
         * @return this builder
         */
        public Builder time(TimeSource time) {
            this.time = Check.notNull("time", time);
            return this;
        }

        /**
         * Opens the client and subscribes it to the store.
         *
         * @return the client; close it at the end
         * @throws BackendUnavailableException if the store cannot be reached or refuses
         */
        public Meetings build() {
            return new Meetings(new MeetingClient(this));
        }
    }
}
