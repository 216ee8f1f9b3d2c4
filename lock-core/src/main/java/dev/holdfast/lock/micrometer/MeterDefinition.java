package dev.holdfast.lock.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * The definition of a meter. Meters are registered from it, and the tables in {@code docs/operate/monitoring.md} are
 * generated from it.
 *
 * @param name the name of the meter, with dots
 * @param type timer, counter, gauge or distribution summary
 * @param unit the unit of the values; empty for a number of things that the name tells
 * @param tags the tags, in the order in which their values are given at the registration
 * @param meaning a sentence in Markdown
 */
@SuppressWarnings("exports") // whoever has a registry reads its module
public record MeterDefinition(String name, Meter.Type type, String unit, List<MeterTag> tags, String meaning) {

    private static final Duration SHORTEST = Duration.ofNanos(100_000);
    private static final Duration LONGEST = Duration.ofSeconds(30);

    /**
     * Defines a timer.
     *
     * @param name the name of the meter, with dots
     * @param meaning a sentence in Markdown, without a full stop at the end
     * @param tags the tags, in the order in which their values are given at the registration
     * @return the definition
     */
    public static MeterDefinition timer(String name, String meaning, MeterTag... tags) {
        return new MeterDefinition(name, Meter.Type.TIMER, "seconds", List.of(tags), meaning);
    }

    /**
     * Defines a counter.
     *
     * @param name the name of the meter, with dots
     * @param meaning a sentence in Markdown, without a full stop at the end
     * @param tags the tags, in the order in which their values are given at the registration
     * @return the definition
     */
    public static MeterDefinition counter(String name, String meaning, MeterTag... tags) {
        return new MeterDefinition(name, Meter.Type.COUNTER, "", List.of(tags), meaning);
    }

    /**
     * Defines a distribution summary.
     *
     * @param name the name of the meter, with dots
     * @param unit the unit of the values
     * @param meaning a sentence in Markdown, without a full stop at the end
     * @param tags the tags, in the order in which their values are given at the registration
     * @return the definition
     */
    public static MeterDefinition summary(String name, String unit, String meaning, MeterTag... tags) {
        return new MeterDefinition(name, Meter.Type.DISTRIBUTION_SUMMARY, unit, List.of(tags), meaning);
    }

    /**
     * Defines a gauge of a number.
     *
     * @param name the name of the meter, with dots
     * @param meaning a sentence in Markdown, without a full stop at the end
     * @param tags the tags, in the order in which their values are given at the registration
     * @return the definition
     */
    public static MeterDefinition gauge(String name, String meaning, MeterTag... tags) {
        return new MeterDefinition(name, Meter.Type.GAUGE, "", List.of(tags), meaning);
    }

    /**
     * Defines a gauge of a duration.
     *
     * @param name the name of the meter, with dots
     * @param meaning a sentence in Markdown, without a full stop at the end
     * @param tags the tags, in the order in which their values are given at the registration
     * @return the definition
     */
    public static MeterDefinition timeGauge(String name, String meaning, MeterTag... tags) {
        return new MeterDefinition(name, Meter.Type.GAUGE, "seconds", List.of(tags), meaning);
    }

    /**
     * Registers a timer.
     *
     * @param registry where the meter is registered
     * @param options its tags and buckets
     * @param values one value for each tag, in their order
     * @return the meter; the same one for the same values
     * @throws IllegalStateException if this defines another type of meter
     */
    public Timer timer(MeterRegistry registry, MeterOptions options, String... values) {
        requireType(Meter.Type.TIMER);
        Timer.Builder timer = Timer.builder(name)
                .description(meaning)
                .tags(tags(options, values))
                .serviceLevelObjectives(options.objectives());
        if (options.histogram())
            timer.publishPercentileHistogram().minimumExpectedValue(SHORTEST).maximumExpectedValue(LONGEST);
        return timer.register(registry);
    }

    /**
     * Registers a counter.
     *
     * @param registry where the meter is registered
     * @param options its tags and buckets
     * @param values one value for each tag, in their order
     * @return the meter; the same one for the same values
     * @throws IllegalStateException if this defines another type of meter
     */
    public Counter counter(MeterRegistry registry, MeterOptions options, String... values) {
        requireType(Meter.Type.COUNTER);
        return Counter.builder(name)
                .description(meaning)
                .tags(tags(options, values))
                .register(registry);
    }

    /**
     * Registers a distribution summary.
     *
     * @param registry where the meter is registered
     * @param options its tags and buckets
     * @param values one value for each tag, in their order
     * @return the meter; the same one for the same values
     * @throws IllegalStateException if this defines another type of meter
     */
    public DistributionSummary summary(MeterRegistry registry, MeterOptions options, String... values) {
        requireType(Meter.Type.DISTRIBUTION_SUMMARY);
        return DistributionSummary.builder(name)
                .description(meaning)
                .baseUnit(unit)
                .tags(tags(options, values))
                .register(registry);
    }

    /**
     * Registers a gauge. Replaces a gauge with the same name and tags: the registry would otherwise keep the old one,
     * which shows nothing once its state object is gone.
     *
     * @param <T> the type of the state
     * @param registry where the meter is registered
     * @param options its tags and buckets
     * @param state the object to read from; the registry does not keep it alive
     * @param value reads the value from the state; in nanoseconds if the unit is a time
     * @param values one value for each tag, in their order
     * @throws IllegalStateException if this defines another type of meter
     */
    public <T> void gauge(
            MeterRegistry registry, MeterOptions options, T state, ToDoubleFunction<T> value, String... values) {
        replaceGauge(registry, options, state, value, values);
    }

    <T> Meter replaceGauge(
            MeterRegistry registry, MeterOptions options, T state, ToDoubleFunction<T> value, String... values) {
        requireType(Meter.Type.GAUGE);
        Tags all = tags(options, values);
        registry.removeByPreFilterId(new Meter.Id(name, all, null, null, type));
        if (unit.isEmpty())
            return Gauge.builder(name, state, value)
                    .description(meaning)
                    .tags(all)
                    .register(registry);
        return TimeGauge.builder(name, state, TimeUnit.NANOSECONDS, value)
                .description(meaning)
                .tags(all)
                .register(registry);
    }

    private Tags tags(MeterOptions options, String... values) {
        if (values.length != tags.size())
            throw new IllegalArgumentException("values must be one for each of " + tags + ": " + List.of(values));
        Tags all = options.tags();
        for (int i = 0; i < values.length; i++) all = all.and(tags.get(i).key(), values[i]);
        return all;
    }

    private void requireType(Meter.Type required) {
        if (type != required) throw new IllegalStateException(name + " is no " + required + " but a " + type);
    }
}
