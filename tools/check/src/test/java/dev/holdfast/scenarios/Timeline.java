package dev.holdfast.scenarios;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** When the writes began that an event loses, when the event began, and when the servers were available again. */
record Timeline(Moment losingWrites, Moment begun, Moment over) {

    Timeline() {
        this(new Moment(), new Moment(), new Moment());
    }

    /** The present, for the details of a harm. */
    String now() {
        return "event begun: " + begun.age() + ", over: " + over.age();
    }

    static final class Moment {

        private final CountDownLatch reached = new CountDownLatch(1);
        private volatile long nanos;

        static Moment now() {
            Moment now = new Moment();
            now.reach();
            return now;
        }

        void reach() {
            nanos = System.nanoTime();
            reached.countDown();
        }

        String age() {
            return reached.getCount() > 0
                    ? "not yet"
                    : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos) + " ms ago";
        }

        /** Whether the moment was at least this long ago. */
        boolean isPast(Duration by) {
            return reached.getCount() == 0 && System.nanoTime() - nanos >= by.toNanos();
        }

        /** Returns this long after the moment. */
        void await(Duration after) throws InterruptedException {
            reached.await();
            TimeUnit.NANOSECONDS.sleep(nanos + after.toNanos() - System.nanoTime());
        }
    }
}
