package dev.holdfast.examples.check.client;

import dev.holdfast.examples.check.history.Recorder;
import dev.holdfast.examples.check.history.What;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A thread that takes a lock again and again, works, writes to the resource and releases the lock.
 *
 * @param name of the lock in the history
 * @param shortMillis how long most of the work takes at most
 * @param longMillis how long one in eight takes
 * @param clinging while it is true, whoever is about to write waits: its process will be killed or stopped
 */
record Contender(
        String who,
        String name,
        TestedLock lock,
        int shortMillis,
        int longMillis,
        Resource resource,
        Recorder history,
        Random random,
        AtomicBoolean clinging,
        AtomicBoolean over)
        implements Runnable {

    /** What the lock protects. */
    interface Resource {
        /** Returns when the write was taken or refused. */
        void write(String who, String name, long token) throws InterruptedException;
    }

    private static final int LONG_ONE_IN = 8;
    private static final long AFTER_FAILURE_MILLIS = 20;

    @Override
    public void run() {
        try {
            while (!over.get()) hold();
        } catch (InterruptedException ended) {
            // The run is over.
        }
    }

    private void hold() throws InterruptedException {
        history.add(who, What.ASKS, name, 0);
        TestedLock.Held held;
        try {
            held = lock.acquire();
        } catch (RuntimeException failure) {
            history.add(who, What.FAILS, name, 0, failure.toString());
            TimeUnit.MILLISECONDS.sleep(AFTER_FAILURE_MILLIS);
            return;
        }
        long token = held.token();
        history.add(who, What.GETS, name, token);
        held.whenLost().accept(cause -> history.add(who, What.TOLD, name, token, cause));
        ask(held);
        TimeUnit.MILLISECONDS.sleep(random.nextInt(LONG_ONE_IN) == 0 ? longMillis : 2 + random.nextInt(shortMillis));
        ask(held);
        while (clinging.get()) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        // Without another look at the lease: there is always some time between the last look and the write.
        resource.write(who, name, token);
        ask(held);
        history.add(who, What.LEAVES, name, token);
        history.add(who, What.LEFT, name, token, release(held));
    }

    /** The lease was held at the time before the question, if it says that it still is. */
    private void ask(TestedLock.Held held) {
        long before = history.now();
        if (held.isHeld().getAsBoolean()) {
            history.add(before, who, What.HOLDS, name, held.token());
        } else {
            history.add(who, What.MISSES, name, held.token());
        }
    }

    private static String release(TestedLock.Held held) {
        try {
            return held.release().get();
        } catch (RuntimeException failure) {
            return "UNKNOWN";
        }
    }
}
