package dev.holdfast.counter.region;

import dev.holdfast.lock.spi.Check;
import java.time.Duration;
import java.util.Map;

/**
 * What one region knows of a counter.
 *
 * @param value the sum of all parts. A sum outside the 64-bit range is returned as the nearest value within it
 * @param regions the part of each region that is known, by the name of the region, in alphabetical order. A region of
 *     which nothing was ever heard is missing
 */
public record RegionalCount(long value, Map<String, Part> regions) {

    /**
     * Creates a count.
     *
     * @param value the sum of all parts
     * @param regions the part of each region; not copied
     */
    public RegionalCount {
        Check.notNull("regions", regions);
    }

    /**
     * What was counted in one region.
     *
     * @param value additions less subtractions
     * @param age how long ago the region's server had this value, by the clocks of both servers; later changes are not
     *     known yet. Zero for the region that was asked
     */
    public record Part(long value, Duration age) {}

    /**
     * {@return the age of the oldest part} Everything that the known regions have counted before is included. A region that was never
     * heard from has no part, so the age is zero before the first exchange.
     */
    public Duration age() {
        return regions.values().stream().map(Part::age).max(Duration::compareTo).orElse(Duration.ZERO);
    }
}
