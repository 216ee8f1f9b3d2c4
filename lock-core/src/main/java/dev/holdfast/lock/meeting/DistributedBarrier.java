package dev.holdfast.lock.meeting;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A cyclic barrier across JVMs: participants wait until all have arrived, and then continue together. The barrier can
 * be used again at once.
 *
 * <p><b>Arrivals are leases.</b> An arrival counts for 10 s, or as {@linkplain Meetings#barrier(String, int, Duration)
 * configured}, and is renewed while its caller waits. A caller that stops waiting, because its time is up or it is
 * interrupted, withdraws its arrival. The arrival of a crashed JVM ends with its lease. The other participants continue
 * to wait, for the same participant after a restart or for another one. A barrier of the JDK breaks in this case,
 * because a failed thread does not return. Processes are restarted, however, and if one crash broke the barrier for
 * all, the participants would have to agree on a new start. To limit the wait, pass a timeout.
 *
 * <p>The last arrival lets all participants through in one atomic step. Every participant that had arrived, and whose
 * lease had not ended, gets the same generation, even if its answer is late or its wait ends at that moment.
 * With 100 000 participants, that step stalls Redis for seconds. So keep barriers small on a server that also has locks.
 *
 * <p>Waiters are woken by a message, and poll about once a second in case a message was lost. They occupy no thread of
 * the library.
 *
 * <p><b>Retries.</b> Every call is a new arrival. Repeat it only after an empty result or a {@code
 * BackendUnavailableException}. After an unknown outcome, an interrupt or a crash, the others may have passed: the
 * participant would then arrive in their next round. A {@link DistributedLatch} for each round is always safe to retry.
 *
 * <p>Immutable and thread-safe. All methods fail with
 * <ul>
 *   <li>{@link dev.holdfast.lock.BackendUnavailableException} if the store refuses the arrival, or cannot be reached
 *       within the client's {@linkplain Meetings.Builder#patience(Duration) patience}; the participant was not counted;
 *   <li>{@link dev.holdfast.lock.OutcomeUnknownException} if that happens when the participant may have been counted;
 *   <li>{@link MeetingSizeException} if others wait for a different number of participants;
 *   <li>{@link IllegalStateException} if the client is closed, or if the same participant arrives again while it waits:
 *       the later arrival counts.
 * </ul>
 */
public interface DistributedBarrier {

    /**
     * The result of a wait after which all participants were present.
     *
     * @param generation how many times the barrier had let participants through before, from 0; counted until 24 h
     *     after the last arrival
     * @param index this participant's position in the order of arrival, from 0; unique within a generation
     */
    record Passage(long generation, int index) {}

    /** {@return the barrier's name, the same for all participants} */
    String name();

    /** {@return the number of participants} */
    int parties();

    /**
     * Arrives, and blocks until all participants have arrived.
     *
     * @param participant an id that stays the same when the participant is restarted: not blank, at most 512 bytes in
     *     UTF-8
     * @return the generation that passed, and this participant's place in it
     * @throws InterruptedException if the thread is interrupted; the arrival is then withdrawn, unless the barrier has
     *     let the others through already
     */
    Passage await(String participant) throws InterruptedException;

    /**
     * Like {@link #await(String)}, but withdraws the arrival if not all participants have arrived after {@code wait}.
     * The withdrawal is a request to the store, whose answer can lengthen the wait.
     *
     * @param participant as for {@link #await(String)}
     * @param wait at most 365 days; zero or less to try once
     * @return empty if not all participants arrived; this one was then not counted
     * @throws InterruptedException if the thread is interrupted; the arrival is then withdrawn
     */
    Optional<Passage> await(String participant, Duration wait) throws InterruptedException;

    /**
     * Like {@link #await(String)}, without blocking. Dependent stages run on the client's callback executor. Cancelling
     * the future withdraws the arrival.
     *
     * @param participant as for {@code await}
     * @return a stage that completes with what {@code await} returns
     */
    CompletionStage<Passage> awaitAsync(String participant);

    /**
     * Like {@link #await(String, Duration)}, without blocking; see {@link #awaitAsync(String)}.
     *
     * @param participant as for {@code await}
     * @param wait as for {@code await}
     * @return a stage that completes with what {@code await} returns
     */
    CompletionStage<Optional<Passage>> awaitAsync(String participant, Duration wait);
}
