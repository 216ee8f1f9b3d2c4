package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.internal.AsyncLog;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToDoubleFunction;

/** Registers gauges, and warns once if the registry has one already. Counters with the same id add up; gauges do not. */
final class Gauges {

    private static final System.Logger LOG = AsyncLog.of(LockMeters.class.getName());

    private final MeterRegistry registry;
    private final MeterOptions options;
    private final AtomicBoolean warned = new AtomicBoolean();

    Gauges(MeterRegistry registry, MeterOptions options) {
        this.registry = registry;
        this.options = options;
    }

    <T> void register(LockMeter meter, T state, ToDoubleFunction<T> value, String... tags) {
        List<Meter> before = registry.getMeters();
        Meter gauge = meter.definition().replaceGauge(registry, options, state, value, tags);
        if (before.contains(gauge) && !warned.getAndSet(true))
            LOG.log(
                    Level.WARNING,
                    "The gauge {0} {1} was registered twice, so gauges may miss holders and waiters. Give all clients of a"
                            + " registry one LockMeters, and merge groups with MeterOptions.withTagger, not with a MeterFilter",
                    gauge.getId().getName(),
                    gauge.getId().getTags());
    }
}
