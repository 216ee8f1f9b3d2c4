package dev.holdfast.lock.exploration;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.ClientClock;
import java.time.Duration;
import java.util.Random;

/** One JVM with the real engine. It may be paused, suspended or crash before it handles what arrives. */
@SuppressWarnings("JavaLangClash") // no operating system process occurs in this package
final class Process {

    private final Run run;
    private final String id;
    private final ClientClock clock;
    final Network network;
    final Locks locks;

    /** Whether it has met a fault by which it could have lost a plain lock. */
    boolean excused;

    private boolean dead;
    private boolean asleep;
    private boolean suspended;

    Process(Run run, String id) {
        this.run = run;
        this.id = id;
        clock = new ClientClock(new Timers());
        network = new Network(run, this);
        locks = EngineAccess.withClientId(Locks.builder(network), id, new Random(id.hashCode())::nextLong)
                .time(clock)
                .callbacks(Runnable::run)
                .build();
    }

    /** Handles an event, unless the process is paused or crashes before that. */
    void arrive(String what, Runnable event) {
        if (dead) return;
        if (!clock.isStalled()) suffer(run.chances.next(Fault.OF_A_PROCESS), what);
        clock.deliver(() -> {
            if (!dead) event.run();
        });
    }

    void after(Duration time, String what, Runnable task) {
        run.after(time, () -> arrive(what, task));
    }

    private void suffer(Fault fault, String before) {
        if (fault == Fault.NONE) return;
        run.story.tellFault(id, " ", fault.text, ", just before it ", before);
        excused |= fault.breaksAPlainLock();
        if (fault == Fault.CRASHES) {
            dead = true;
            network.disconnect();
            return;
        }
        asleep = fault == Fault.SUSPENDED;
        suspended |= asleep;
        if (asleep) clock.suspend();
        else clock.stall();
        run.after(fault.lasts(), this::resume);
    }

    private void resume() {
        run.story.tell(id, " goes on");
        asleep = false;
        clock.resume();
    }

    boolean isDead() {
        return dead;
    }

    boolean canBelieve() {
        return !dead && !asleep;
    }

    /** Whether it runs, and knows the time. */
    boolean isAwake() {
        return !dead && !clock.isStalled() && !suspended;
    }

    /** Whether it may doubt what it holds. */
    boolean wasSuspended() {
        return suspended;
    }

    boolean hasTimers() {
        return clock.pending() > 0;
    }

    @Override
    public String toString() {
        return id;
    }

    /** The time outside, with a chance of a fault whenever a timer fires. */
    private final class Timers implements TimeSource {

        @Override
        public long nanos() {
            return run.time.nanos();
        }

        @Override
        public long wallMillis() {
            return run.time.wallMillis();
        }

        @Override
        public Subscription schedule(long delayNanos, Runnable task) {
            return run.time.schedule(delayNanos, () -> arrive("looks at its timers", task));
        }
    }
}
