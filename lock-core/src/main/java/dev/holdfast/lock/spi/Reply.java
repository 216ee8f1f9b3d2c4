package dev.holdfast.lock.spi;

import java.time.Duration;

/** A store's answer to a request for a name. */
public sealed interface Reply {

    /**
     * The owner holds the name. Its lease started no later than this answer was made.
     *
     * @param grant the number of this grant, larger than all earlier ones of the name
     */
    record Granted(long grant) implements Reply {}

    /**
     * The name is held by somebody else, or others are ahead in the queue.
     *
     * @param lastGrant the number of the name's last grant; 0 if none is known. Messages about grants with this number
     *     or a smaller one are stale
     * @param remaining the time until the present holder's lease ends unless it is renewed, or until an earlier moment
     *     at which a new request is worthwhile; zero if the store does not know
     * @param time the store's clock when it answered, in the microseconds that grant numbers are made from; 0 if the store
     *     does not tell. Negative values are reserved for the stores of this library
     * @param maybeIdle whether the holder's client may only {@linkplain OwnerId#isRetaining() retain} the name. If so, the
     *     owner is in the queue now even if it did not ask for that, and the answer of that client decides
     */
    record Busy(long lastGrant, Duration remaining, long time, boolean maybeIdle) implements Reply {

        /**
         * An answer of a store that does not know retained names.
         *
         * @param lastGrant as for the record
         * @param remaining as for the record
         * @param time as for the record
         */
        public Busy(long lastGrant, Duration remaining, long time) {
            this(lastGrant, remaining, time, false);
        }

        /**
         * An answer of a store that does not tell its time.
         *
         * @param lastGrant as for the record
         * @param remaining as for the record
         */
        public Busy(long lastGrant, Duration remaining) {
            this(lastGrant, remaining, 0, false);
        }
    }

    /** The owner whose hold was to be ended or converted does not hold the name. The next owner is not in the queue. */
    record NotHolder() implements Reply {}
}
