package dev.holdfast.counter.spi;

import dev.holdfast.lock.spi.Copies;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Stores a signed 64-bit number for each name. A name that was never written has the value 0. Every operation is one
 * atomic step of the store, exact over the whole range.
 *
 * <p><b>Threading.</b> All operations may be called from any thread, never block, and complete their stage on any
 * thread; a store may complete a stage before it returns it. Every stage completes, at the latest after the store's own
 * timeout.
 *
 * <p><b>Failure.</b> A stage fails with {@link dev.holdfast.lock.BackendUnavailableException} when the operation
 * certainly did not take effect, and with {@link dev.holdfast.lock.OutcomeUnknownException} when it may have. A store
 * never repeats a request by itself.
 */
public interface CounterStore extends AutoCloseable {

    /**
     * Executes a request once.
     *
     * <p>With a {@link Ticket} the store remembers its answer in the ticket's session, and
     *
     * <ul>
     *   <li>returns the same answer, and does nothing, when the ticket's number is the last one answered;
     *   <li>answers {@link Answer.UnknownSession}, and does nothing, when it knows no such session or has answered a
     *       later number of it.
     * </ul>
     *
     * @param request the operation and its counter
     * @return the answer; fails if the outcome is unknown or the request was not executed
     */
    CompletionStage<Answer> apply(Request request);

    /**
     * Opens an exactly-once session of one client on one counter, in which no number is answered yet. Has no effect if
     * the session is known.
     *
     * @param name the counter
     * @param session an id that is never used for another session
     * @param retention how long the store remembers the session after this call and after each of its answers
     * @return a stage that completes when the session is open
     */
    CompletionStage<Void> openSession(String name, String session, Duration retention);

    /**
     * Writes a value if there is no counter of this name: {@link Answer.Done} with the value afterwards, and whether it
     * was written. May be repeated.
     *
     * @param name the counter
     * @param value the value to begin with
     * @param expiry as in {@link Request}
     * @return the answer, as described
     */
    default CompletionStage<Answer> initialize(String name, long value, Duration expiry) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this store initializes no counters"));
    }

    /**
     * Reads the time until a counter expires, and changes nothing. A wrapper should forward this method.
     *
     * @param name the counter
     * @return the remaining TTL, never negative; empty if there is no such counter, or it has no TTL
     */
    default CompletionStage<Optional<Duration>> remainingTtl(String name) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this store does not report TTLs"));
    }

    /**
     * Waits until all earlier changes of a counter have the required copies, or the timeout expires. Delays no other
     * request. May be repeated.
     *
     * @param name the counter
     * @param wanted the required copies
     * @param timeout in whole milliseconds; the stage may take twice as long if many wait
     * @return the copies that were confirmed
     */
    default CompletionStage<Copies> secure(String name, Copies wanted, Duration timeout) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this store has no copies to wait for"));
    }

    /**
     * Returns a view for one change and its wait: one call of {@link #apply}, {@link #initialize} or an operation of {@link
     * #reservations}, and then {@link #secure}. That wait reports no copies unless the server that confirms it has this very change,
     * which a promoted replica may not. A wrapper should forward this method and wrap the view, which would otherwise bypass it. It is
     * not called on a dynamic proxy. No I/O.
     *
     * @param name the counter
     * @param timeout that of the wait
     * @return empty by default: the change and {@link #secure} are then called on this store
     */
    default Optional<CounterStore> forDurableChange(String name, Duration timeout) {
        return Optional.empty();
    }

    /**
     * Checks whether {@link #secure} can ever confirm these copies here. No I/O.
     *
     * @param wanted the required copies
     * @throws UnsupportedOperationException if the store has no such copies, with the reason
     */
    default void mustOffer(Copies wanted) {
        throw new UnsupportedOperationException("this store has no copies to wait for, and was asked for " + wanted);
    }

    /**
     * {@return a view of this store in which the name of a counter is its key, exactly as given} Other programs may count
     * on these keys too. The view supports {@link #apply} without a ticket, {@link #initialize}, {@link #remainingTtl} and
     * {@link #secure}, and is closed with this store. No I/O.
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default CounterStore plainKeys() {
        throw new UnsupportedOperationException("this store keeps no counters on the application's own keys");
    }

    /**
     * {@return the store for reservations of units of these counters}
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default ReservationStore reservations() {
        throw new UnsupportedOperationException("this store keeps no reservations");
    }

    /**
     * {@return the store for versioned values}
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default VersionStore versions() {
        throw new UnsupportedOperationException("this store keeps no versioned values");
    }

    /**
     * {@return the store for idempotency claims and their results}
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default ClaimStore claims() {
        throw new UnsupportedOperationException("this store keeps no claims");
    }

    /**
     * {@return the store for streams of numbered events}
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default SequenceStore sequences() {
        throw new UnsupportedOperationException("this store keeps no streams");
    }

    /**
     * {@return the state of rate limiters}
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default RateStore rates() {
        throw new UnsupportedOperationException("this store keeps no rates");
    }

    /**
     * {@return the store for counts within time windows}
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default WindowStore windows() {
        throw new UnsupportedOperationException("this store keeps no windows");
    }

    /**
     * {@return the store for blocks of unique ids}
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default IdStore ids() {
        throw new UnsupportedOperationException("this store keeps no ids");
    }

    /**
     * {@return the store for counters of several regions}
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default RegionStore regions() {
        throw new UnsupportedOperationException("this store keeps no regional counters");
    }

    /** Releases the resources that the store itself opened. Operations called later fail. Idempotent. */
    @Override
    void close();
}
