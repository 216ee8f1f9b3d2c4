package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.holdfast.lock.internal.TimerQueue.Timer;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.FailingTime;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerQueueTest {

    private static final long MILLI = 1_000_000;

    private final VirtualTime time = new VirtualTime();
    private final List<String> fired = new ArrayList<>();
    private int batches;
    private final TimerQueue timers = new TimerQueue(time, () -> batches++);

    private Timer timer(String name) {
        return new Timer(() -> fired.add(name));
    }

    private void set(Timer timer, int millis, int early) {
        timers.set(timer, time.nanos() + millis * MILLI, early * MILLI);
    }

    private void after(int millis) {
        time.advance(Duration.ofMillis(millis));
    }

    @Test
    void timersFireInOrderOfTimeAndThenInTheOrderTheyWereSet() {
        set(timer("third"), 30, 0);
        set(timer("first"), 10, 0);
        set(timer("fourth"), 30, 0);
        set(timer("second"), 20, 0);
        after(9);
        assertThat(fired).isEmpty();
        after(1);
        assertThat(fired).containsExactly("first");
        after(1000);
        assertThat(fired).containsExactly("first", "second", "third", "fourth");
    }

    @Test
    void aTimerThatIsResetFiresOnceAtItsNewTime() {
        Timer moved = timer("moved");
        set(moved, 10, 0);
        set(moved, 40, 0);
        after(39);
        assertThat(fired).isEmpty();
        set(moved, 0, 0);
        after(0);
        assertThat(fired).containsExactly("moved");
        set(moved, 5, 0);
        after(1000);
        assertThat(fired).containsExactly("moved", "moved");
        assertThat(time.pending()).isZero();
    }

    @Test
    @DisplayName("Timers that may fire early fire together with a timer that is due, but never by themselves")
    void timersThatMayFireEarlyFireTogether() {
        set(timer("due"), 100, 0);
        set(timer("near"), 140, 50);
        set(timer("far"), 160, 50);
        set(timer("strict"), 120, 0);
        after(99);
        assertThat(batches).isZero();
        after(1);
        assertThat(fired).containsExactly("due", "near");
        after(20);
        assertThat(fired).containsExactly("due", "near", "strict", "far");
        after(1000);
        assertThat(fired).hasSize(4);
    }

    @Test
    @DisplayName("a task that throws runs again, keeps no other from running, and ends when it no longer throws")
    void aTaskThatFailsRunsAgain() {
        AtomicInteger failures = new AtomicInteger(3);
        Timer failing = new Timer(() -> {
            if (failures.getAndDecrement() > 0) throw new OutOfMemoryError("Java heap space");
            fired.add("at last");
        });
        set(failing, 10, 0);
        set(timer("other"), 20, 0);
        after(1000);
        assertThat(fired).containsExactly("other", "at last");
        assertThat(time.pending()).isZero();
    }

    @Test
    @DisplayName("a task that has set or cancelled its timer before it throws is not repeated")
    void whatTheTaskHasSetCounts() {
        AtomicInteger runs = new AtomicInteger();
        AtomicReference<Timer> own = new AtomicReference<>();
        own.set(new Timer(() -> {
            if (runs.incrementAndGet() == 1) set(own.get(), 500, 0);
            else timers.cancel(own.get());
            throw new IllegalStateException("afterwards");
        }));
        set(own.get(), 10, 0);
        after(400);
        assertThat(runs).hasValue(1);
        after(1000);
        assertThat(runs).hasValue(2);
        assertThat(time.pending()).isZero();
    }

    @Test
    @DisplayName("timers fire even if the clock or the scheduler failed when they were due")
    void aFailingClockStopsNoTimers() {
        AtomicInteger failures = new AtomicInteger();
        TimeSource shortOfMemory = new TimeSource() {
            @Override
            public long nanos() {
                fail();
                return time.nanos();
            }

            @Override
            public long wallMillis() {
                return time.wallMillis();
            }

            @Override
            public Subscription schedule(long delayNanos, Runnable task) {
                fail();
                return time.schedule(delayNanos, task);
            }

            private void fail() {
                if (failures.getAndDecrement() > 0) throw new OutOfMemoryError("Java heap space");
            }
        };
        for (int i : new int[] {1, 2, 3, 4, 5, 10, 19, 300}) {
            fired.clear();
            TimerQueue timers = new TimerQueue(shortOfMemory);
            timers.at(time.nanos() + 10 * MILLI, () -> fired.add("first"));
            timers.at(time.nanos() + 400 * MILLI, () -> fired.add("second"));
            failures.set(i);
            // JUnit would end the whole run on an OutOfMemoryError.
            assertThatCode(() -> after(1000)).doesNotThrowAnyException();
            assertThat(fired).as(i + " failures").containsExactly("first", "second");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aTaskRunsOnceIfAnErrorInterruptsItsScheduling(int call) {
        FailingTime failing = new FailingTime(time);
        TimerQueue timers = new TimerQueue(failing);
        failing.failCall(call);
        timers.soon(() -> fired.add("soon"));
        assertThat(failing.hasFailed()).isTrue();
        after(1000);
        assertThat(fired).containsExactly("soon");
    }

    @Test
    void aTimerFiresOnTimeIfAnErrorInterruptsItsSetting() {
        FailingTime failing = new FailingTime(time);
        TimerQueue timers = new TimerQueue(failing);
        failing.failCall(2);
        timers.at(time.nanos() + 10 * MILLI, () -> fired.add("first"));
        assertThat(failing.hasFailed()).isTrue();
        after(10);
        assertThat(fired).containsExactly("first");
    }

    @Test
    void manyTimersAreSetMovedAndCancelledAndEachFiresOnTime() {
        for (int seed = 0; seed < 50; seed++) manyOf(new Random(seed), "seed " + seed);
    }

    private void manyOf(Random random, String what) {
        TreeMap<Long, String> expected = new TreeMap<>();
        TreeMap<Long, String> firedAt = new TreeMap<>();
        List<Timer> all = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            String name = "timer " + i;
            all.add(new Timer(() -> firedAt.put(time.nanos(), name)));
        }
        for (int i = 0; i < 1000; i++) {
            int which = random.nextInt(all.size());
            expected.values().remove("timer " + which);
            if (random.nextInt(3) == 0) {
                timers.cancel(all.get(which));
            } else {
                long due = time.nanos() + 1 + random.nextInt(200_000_000);
                while (expected.containsKey(due)) due++;
                expected.put(due, "timer " + which);
                timers.set(all.get(which), due, 0);
            }
        }
        after(1000);
        assertThat(firedAt).as(what).isEqualTo(expected);
        assertThat(time.pending()).isZero();
    }
}
