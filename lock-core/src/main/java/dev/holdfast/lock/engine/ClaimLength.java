package dev.holdfast.lock.engine;

import java.time.Duration;

/**
 * For how long a grant that another client's release makes reserves a name, until its new holder confirms it.
 *
 * <p>If that process stands still at this moment, everybody else waits for the end of the claim. So the claim is short: it
 * has to last for the message of the grant and for a question to the store. A holder that comes too late loses its place and
 * nothing else, since it uses the name only after the answer. The claim grows with the delays that this client sees: a store
 * that is far away or slow, an overloaded machine, short pauses that come again and again.
 *
 * <p>Where a name changes hands quickly, that question would cost more than the hold. So a store reserves the name for longer
 * if the owner came only just now, and says so. Then the holder uses the name at once, and confirms the grant meanwhile: see
 * {@link #isEnough}.
 *
 * <p>The delays are those of the store's answers. The estimate doubles with each answer that takes longer, and with each grant
 * that is heard of too late; it shrinks by a 64th with each other answer. So about one answer in fifty takes longer than the
 * estimate, and a single slow one hardly counts. A process that stood still for more than a second is no reason to let the
 * others wait for as long next time. The first estimate is a guess, and shrinks by an 8th with each of the first answers.
 * Otherwise a client that seldom locks would keep it for hours.
 *
 * <p>Thread-safe: of two answers at one moment, one may not be counted.
 */
final class ClaimLength {

    private static final Duration SHORTEST_CLAIM = Duration.ofMillis(30);
    private static final long SHORTEST = SHORTEST_CLAIM.toNanos();
    private static final long LONGEST = Duration.ofSeconds(3).toNanos();

    /** A grant that reserves the name for so long can be confirmed while the name is in use. */
    private static final long ENOUGH = Duration.ofMillis(200).toNanos();

    /** A claim lasts for the grant's message, the question and its answer. */
    private static final int DELAYS = 3;

    private static final long LEAST_DELAY = Duration.ofMillis(1).toNanos();
    private static final long STANDSTILL = Duration.ofSeconds(1).toNanos();

    /**
     * A new client is slow itself: the JVM still loads classes, perhaps on a share of a processor. Until it has had so many
     * answers, it confirms each grant first.
     */
    private static final int KNOWN_AFTER = 50;

    private volatile long delay = ENOUGH / DELAYS + 1;
    private volatile int answers;

    /** Notes how long the store took to answer, in nanoseconds. */
    void answered(long nanos) {
        int count = answers;
        if (count < KNOWN_AFTER) answers = count + 1;
        if (nanos > STANDSTILL) return;
        long usual = delay;
        long less = usual - usual / (count < KNOWN_AFTER ? 8 : 64);
        long next = nanos > usual ? Math.min(nanos, usual * 2) : Math.max(LEAST_DELAY, less);
        if (next != usual) delay = next;
    }

    /** Notes that a grant was over, or nearly, when the client had heard of it. */
    void cameTooLate() {
        delay = Math.min(STANDSTILL, delay * 2);
    }

    /** The claim for a lease of this length, which is never shorter than its claim. In whole milliseconds. */
    Duration within(Duration lease) {
        long claim = Math.min(LONGEST, Math.max(SHORTEST, delay * DELAYS));
        if (lease.toNanos() <= claim) return lease;
        // A client may hold thousands of locks, each of which has its claim.
        return claim == SHORTEST ? SHORTEST_CLAIM : Duration.ofMillis(claim / 1_000_000);
    }

    /** Whether a holder may use a name that is reserved for so long, and confirm the grant meanwhile. */
    boolean isEnough(Duration reserved, Duration lease) {
        return answers == KNOWN_AFTER && reserved.toNanos() >= enoughFor(lease);
    }

    /** The least time, in nanoseconds, for which a name has to be reserved before its holder uses it. */
    static long enoughFor(Duration lease) {
        return Math.min(ENOUGH, lease.toNanos());
    }
}
