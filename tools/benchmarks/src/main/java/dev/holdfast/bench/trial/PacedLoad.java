package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Action;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** One thread at a fixed rate far below any limit. Nothing is batched there, and every command wakes a sleeping thread. */
final class PacedLoad implements Trial {

    private final Action action;
    private final long intervalNanos;
    private final Meter meter;

    private PacedLoad(Action action, long intervalNanos, Meter meter) {
        this.action = action;
        this.intervalNanos = intervalNanos;
        this.meter = meter;
    }

    static Trial.Opening of(int perSecond, Operation operation) {
        return (subject, context) -> new PacedLoad(
                operation.of(context.connect(subject), context.name(), 0),
                Duration.ofSeconds(1).toNanos() / perSecond,
                context.meter());
    }

    /** At full speed: at the measured rate the JIT compiler would need many minutes. */
    @Override
    public void warmUp(Duration longest) throws Exception {
        Trial unpaced = new Load(List.of(action), meter);
        unpaced.warmUp(longest);
    }

    @Override
    public Sample run(Duration time) throws Exception {
        long operations = Math.max(1, time.toNanos() / intervalNanos);
        Meter.Reading before = meter.read();
        for (long done = 0; done < operations; done++) {
            long due = System.nanoTime() + intervalNanos;
            action.run();
            // An operation that ran late is not made up for: that would be a burst.
            LockSupport.parkNanos(due - System.nanoTime());
        }
        return meter.read().costs(before, operations, new Sample());
    }
}
