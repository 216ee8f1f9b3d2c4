package dev.holdfast.lock.inspect;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.Durations;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The holders and waiting callers of one name. The store lists them at one moment; what their clients add about
 * themselves was asked just afterwards.
 *
 * @param subject what was inspected
 * @param holders the holders, in no particular order; for a read/write lock those of both sides. A lock that its client
 *     only {@linkplain dev.holdfast.lock.LeaseOptions#withRetention retains} is listed as held, without a thread
 * @param waiters the waiting callers, in the order in which they are served. Callers of one client are listed at the
 *     place of its first one; or at the end, if the client has no place in the store's queue because it holds the name
 * @param size how many permits the semaphore has; 0 if nobody uses it, and for locks
 * @param complete whether everything is listed; at most 1 000 holders and 1 000 waiting clients are
 */
public record Inspection(Subject subject, List<Holder> holders, List<Waiter> waiters, int size, boolean complete) {

    /**
     * Copies the lists.
     *
     * @param subject as for the record
     * @param holders as for the record
     * @param waiters as for the record
     * @param size as for the record
     * @param complete as for the record
     */
    public Inspection {
        holders = List.copyOf(holders);
        waiters = List.copyOf(waiters);
    }

    /** {@return whether somebody holds the name} */
    public boolean isHeld() {
        return !holders.isEmpty();
    }

    /** Readable text with one line for each holder and each waiting caller. */
    @Override
    public String toString() {
        String head = subject
                + (size > 0 ? ", " + size + " permits" : "")
                + (holders.isEmpty() ? ", held by nobody" : "")
                + (complete ? "" : ", not all listed");
        return head
                + holders.stream().map(each -> "\n  held by " + each).collect(Collectors.joining())
                + waiters.stream().map(each -> "\n  awaited by " + each).collect(Collectors.joining());
    }

    /**
     * One holder of the name. Readers of one client may share a lease, and then have the same id.
     *
     * @param subject the name, and the side of it that is held
     * @param id distinguishes this hold from all others; it does not suffice to release the lock
     * @param permits the number of permits; 1 for locks
     * @param fencingToken the token that the holder's client reports. If the client does not answer, the smallest token
     *     that the holder can have; for a retained lock possibly a larger one, which is reserved for it. Empty for
     *     permits, and if it is not known
     * @param held for how long the name has been held; zero if not known
     * @param remaining for how long it will be held unless the lease is renewed
     * @param origin where the holder runs
     */
    public record Holder(
            Subject subject,
            String id,
            int permits,
            OptionalLong fencingToken,
            Duration held,
            Duration remaining,
            Origin origin) {

        /** Readable text. */
        @Override
        public String toString() {
            return origin + asked(subject, permits)
                    + (fencingToken.isPresent() ? ", token " + fencingToken.getAsLong() : "")
                    + ", for " + Durations.text(held) + ", " + Durations.text(remaining) + " left";
        }
    }

    /**
     * One caller that waits for the name.
     *
     * @param subject the name, and the side of it that is requested
     * @param id distinguishes this place in the queue from all others; several callers of one client may share it
     * @param permits the number of permits requested; 1 for locks
     * @param waited for how long the caller has waited
     * @param origin where the caller runs
     */
    public record Waiter(Subject subject, String id, int permits, Duration waited, Origin origin) {

        /** Readable text. */
        @Override
        public String toString() {
            return origin + asked(subject, permits) + ", for " + Durations.text(waited);
        }
    }

    private static String asked(Subject subject, int permits) {
        return switch (subject.kind()) {
            case LOCK -> "";
            case SEMAPHORE -> ", " + permits + (permits == 1 ? " permit" : " permits");
            case READ -> ", to read";
            case WRITE -> ", to write";
        };
    }
}
