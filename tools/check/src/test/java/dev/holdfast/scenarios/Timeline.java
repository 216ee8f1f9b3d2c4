package dev.holdfast.scenarios;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** When an event began, and when the servers were available again. */
record Timeline(Moment begun, Moment over) {

    Timeline() {
        this(new Moment(), new Moment());
    }

    static final class Moment {

        private final CountDownLatch reached = new CountDownLatch(1);
        private volatile long nanos;

        void reach() {
            nanos = System.nanoTime();
            reached.countDown();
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
