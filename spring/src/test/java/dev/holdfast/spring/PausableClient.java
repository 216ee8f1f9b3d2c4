package dev.holdfast.spring;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.internal.HoldfastFactory;
import dev.holdfast.lock.ConnectionStatus;
import dev.holdfast.lock.LockTracer;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.memory.InMemoryMeetingStore;
import dev.holdfast.lock.testing.ClientClock;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** A client in virtual time whose timers and callbacks can wake from a GC pause later than the application's work. */
final class PausableClient {

    final VirtualTime time = new VirtualTime();
    final ClientClock clock = new ClientClock(time);

    private final Executor callbacks = new Trampoline();
    private final List<Runnable> delayed = new ArrayList<>();

    final Holdfast holdfast = HoldfastFactory.open(new HoldfastFactory.Environment(
            new InMemoryLeaseStore(time),
            new InMemoryCounterStore(),
            new InMemoryMeetingStore(),
            () -> ConnectionStatus.CONNECTED,
            clock,
            this::execute,
            subject -> LockTracer.Trail.NONE,
            "shop"));

    private void execute(Runnable callback) {
        if (clock.isStalled()) delayed.add(callback);
        else callbacks.execute(callback);
    }

    /** Lets all leases expire. The client reports nothing until {@link #resume}. */
    void pause() {
        clock.stall();
        time.advance(Duration.ofMinutes(1));
    }

    void resume() {
        if (clock.isStalled()) clock.resume();
        delayed.forEach(callbacks::execute);
        delayed.clear();
        time.settle();
    }
}
