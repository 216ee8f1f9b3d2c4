package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.spi.Check;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of meters: how names are grouped, and which tags and histogram buckets there are. Immutable.
 *
 * <p>By default, a process has about 100 Prometheus series for each scheduled job and each group of locks or
 * semaphores, 30 for each group of atomic counters, and 16 for each Lua script that it has run. Each feature runs
 * several scripts, so they can double the total.
 */
@SuppressWarnings("exports") // whoever has a registry reads its module
public final class MeterOptions {

    /** How many groups of names get their own meters by default: 100. */
    public static final int DEFAULT_MOST_GROUPS = 100;

    /**
     * From a round trip on one machine to what people wait for: 100 µs to 30 s, about two buckets for each power of
     * ten.
     */
    private static final List<Duration> OBJECTIVES = Stream.of(
                    100,
                    300,
                    1_000,
                    3_000,
                    10_000,
                    30_000,
                    100_000,
                    300_000,
                    1_000_000,
                    3_000_000,
                    10_000_000,
                    30_000_000)
            .map(micros -> Duration.ofNanos(micros * 1000L))
            .toList();

    /** Waits and holds can take minutes, and a percentile is never shown above the top bucket. */
    private static final List<Duration> WAIT_AND_HOLD_OBJECTIVES = Stream.concat(
                    OBJECTIVES.stream(), Stream.of(60, 120, 300, 1_000).map(Duration::ofSeconds))
            .toList();

    private static final MeterOptions DEFAULTS = new MeterOptions(null, DEFAULT_MOST_GROUPS, null, false, Tags.empty());

    /** Null for the default, which has state and so is created for each use. */
    private final @Nullable NameTagger tagger;

    private final int mostGroups;

    /** Null for the defaults, which depend on the timer. */
    private final @Nullable List<Duration> objectives;

    private final boolean histogram;
    private final Tags tags;

    private MeterOptions(
            @Nullable NameTagger tagger,
            int mostGroups,
            @Nullable List<Duration> objectives,
            boolean histogram,
            Tags tags) {
        this.tagger = tagger;
        this.mostGroups = mostGroups;
        this.objectives = objectives;
        this.histogram = histogram;
        this.tags = tags;
    }

    /**
     * {@return the defaults: a name's group is the part before its first colon, with at most 100 groups; timers have
     * twelve buckets from 100 µs to 30 s, and waits and holds four more up to 1 000 s} A name without a colon is its own
     * group. Names with a digit and no colon, such as {@code order-42}, get a fifth of the groups (at least 20). The
     * prefixes {@code lock:} and {@code locks:}, and those of the Spring adapters, are skipped. Names with such a prefix
     * get at most half of the groups, and further ones are reported under their prefix. A segment with an at sign, such as a
     * mail address, never becomes a group. A {@linkplain #withTagger tagger} replaces these rules.
     */
    public static MeterOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Sets how names are grouped.
     *
     * @param tagger returns the group of a name
     * @return a copy with this setting
     */
    public MeterOptions withTagger(NameTagger tagger) {
        return new MeterOptions(Check.notNull("tagger", tagger), mostGroups, objectives, histogram, tags);
    }

    /**
     * Sets how many groups of names get their own meters. Further groups are counted together as {@value
     * NameTagger#OTHER}.
     *
     * @param mostGroups from 1 to 1 000 000. Each group takes some 90 Prometheus series for each kind of lock that it
     *     is used for, 20 more for each way in which calls and holds have failed, and a few for elections and gates
     * @return a copy with this setting
     */
    public MeterOptions withMostGroups(int mostGroups) {
        return new MeterOptions(
                tagger, Check.range("mostGroups", mostGroups, 1, 1_000_000), objectives, histogram, tags);
    }

    /**
     * Sets the histogram buckets of all timers: each counts the values that were not longer than its limit.
     *
     * @param objectives the limits, each longer than zero and at most 365 days; none for no buckets
     * @return a copy with this setting
     */
    public MeterOptions withObjectives(Duration... objectives) {
        List<Duration> checked = Stream.of(Check.notNull("objectives", objectives))
                .map(each -> Check.duration("objectives", each, Check.MAX_WAIT))
                .toList();
        return new MeterOptions(tagger, mostGroups, checked, histogram, tags);
    }

    /**
     * Sets whether timers also have Micrometer's percentile histogram: finer buckets up to 30 s, and some five times as
     * many series. Default: false.
     *
     * @param histogram whether to publish it
     * @return a copy with this setting
     */
    public MeterOptions withPercentileHistogram(boolean histogram) {
        return new MeterOptions(tagger, mostGroups, objectives, histogram, tags);
    }

    /**
     * Sets tags that all meters get. Default: none.
     *
     * @param tags added to the tags of each meter
     * @return a copy with this setting
     */
    public MeterOptions withTags(Tags tags) {
        return new MeterOptions(tagger, mostGroups, objectives, histogram, Check.notNull("tags", tags));
    }

    /** {@return a new tagger with the grouping and the limit of these options} It has not counted any group yet. */
    public NameTagger cappedTagger() {
        return (tagger != null ? tagger : new DefaultTagger(mostGroups)).capped(mostGroups);
    }

    /** These options for the timers of waits and holds. */
    MeterOptions forWaitsAndHolds() {
        return objectives != null
                ? this
                : new MeterOptions(tagger, mostGroups, WAIT_AND_HOLD_OBJECTIVES, histogram, tags);
    }

    Duration[] objectives() {
        return (objectives != null ? objectives : OBJECTIVES).toArray(Duration[]::new);
    }

    boolean histogram() {
        return histogram;
    }

    Tags tags() {
        return tags;
    }
}
