package dev.holdfast.counter.region;

import dev.holdfast.counter.spi.RegionStore.Row;
import java.math.BigInteger;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What is known of a counter in all regions: a positive-negative counter (PN-Counter), a replicated data type that
 * merges without conflicts. Immutable.
 *
 * <p>Each run of each region's server counts in a row of its own, whose two sums only grow. Merging takes the larger of
 * each. So it does not matter how often, in which order and over which regions news arrive.
 *
 * <p><b>Memory.</b> A server that is started again and again would leave a row each time. The oldest rows of a region,
 * above {@value #ROWS}, are therefore added up into a base. Of two bases the larger sums are taken. That never counts
 * anything twice, because a base contains no row that is also listed. It can miss something only if a region hears
 * nothing for {@value #ROWS} starts of a server that lost data in between.
 *
 * <p>Its text has a line for each row, {@code ID PLUS MINUS SEEN REGION}, and for a base the same with a {@code <} and
 * the id of the last row that it contains. The store's scripts append such lines too.
 */
final class Knowledge {

    static final int ROWS = 8;
    static final Knowledge NOTHING = new Knowledge(new TreeMap<>());

    private static final Pattern LINE =
            Pattern.compile("(<?)(-?\\d{1,19}) (\\d{1,19}) (\\d{1,19}) (-?\\d{1,19}) (.+)", Pattern.DOTALL);

    private final SortedMap<String, Part> parts;

    private Knowledge(SortedMap<String, Part> parts) {
        this.parts = parts;
    }

    /** Two sums that only grow. A sum that would leave the 64-bit range stays at its end. */
    private record Sums(long plus, long minus) {

        private static final Sums ZERO = new Sums(0, 0);

        Sums max(Sums other) {
            return new Sums(Math.max(plus, other.plus), Math.max(minus, other.minus));
        }

        Sums and(Sums other) {
            return new Sums(sum(plus, other.plus), sum(minus, other.minus));
        }

        private static long sum(long a, long b) {
            return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
        }

        BigInteger value() {
            return BigInteger.valueOf(plus).subtract(BigInteger.valueOf(minus));
        }
    }

    /**
     * One region.
     *
     * @param seen the time of its server at which it was read last
     * @param last the id of the last row in the base
     * @param rows those after the base
     */
    private record Part(long seen, long last, Sums base, SortedMap<Long, Sums> rows) {

        Part merge(Part other) {
            long end = Math.max(last, other.last);
            Sums sums = upTo(end).max(other.upTo(end));
            SortedMap<Long, Sums> later = new TreeMap<>();
            rows.forEach((id, row) -> later.merge(id, row, Sums::max));
            other.rows.forEach((id, row) -> later.merge(id, row, Sums::max));
            later.headMap(end + 1).clear();
            while (later.size() > ROWS) {
                end = later.firstKey();
                sums = sums.and(Objects.requireNonNull(later.remove(end)));
            }
            return new Part(Math.max(seen, other.seen), end, sums, later);
        }

        /** The sum of the base and of all rows up to this one. */
        private Sums upTo(long end) {
            Sums sums = base;
            for (Map.Entry<Long, Sums> row : rows.entrySet()) if (row.getKey() <= end) sums = sums.and(row.getValue());
            return sums;
        }

        BigInteger value() {
            return rows.values().stream().map(Sums::value).reduce(base.value(), BigInteger::add);
        }

        private void write(String region, StringBuilder text) {
            if (last != Long.MIN_VALUE) line(text.append('<'), last, base, region);
            rows.forEach((id, row) -> line(text, id, row, region));
        }

        private void line(StringBuilder text, long id, Sums sums, String region) {
            text.append(id).append(' ').append(sums.plus).append(' ').append(sums.minus);
            text.append(' ').append(seen).append(' ').append(region).append('\n');
        }
    }

    /**
     * Reads the text of {@link #toString}.
     *
     * @throws IllegalArgumentException if a line has another form
     */
    static Knowledge of(String text) {
        SortedMap<String, Part> parts = new TreeMap<>();
        text.lines().forEach(line -> {
            Matcher words = LINE.matcher(line);
            if (!words.matches()) throw foreign(line);
            try {
                parts.merge(words.group(6), part(words), Part::merge);
            } catch (NumberFormatException e) {
                throw foreign(line);
            }
        });
        return new Knowledge(parts);
    }

    private static IllegalArgumentException foreign(String line) {
        return new IllegalArgumentException("a line that is no part of a regional counter: " + shortened(line));
    }

    static String shortened(String line) {
        return '"' + line.substring(0, Math.min(64, line.length())) + '"';
    }

    /** @throws NumberFormatException if a number has more than 64 bits */
    private static Part part(Matcher words) {
        long id = Long.parseLong(words.group(2));
        Sums sums = new Sums(Long.parseLong(words.group(3)), Long.parseLong(words.group(4)));
        long seen = Long.parseLong(words.group(5));
        return words.group(1).isEmpty() ? row(id, sums, seen) : new Part(seen, id, sums, new TreeMap<>());
    }

    private static Part row(long id, Sums sums, long seen) {
        return new Part(seen, Long.MIN_VALUE, Sums.ZERO, new TreeMap<>(Map.of(id, sums)));
    }

    Knowledge merge(Knowledge other) {
        SortedMap<String, Part> merged = new TreeMap<>(parts);
        other.parts.forEach((region, part) -> merged.merge(region, part, Part::merge));
        return new Knowledge(merged);
    }

    /** With the present row of a region, which its server had at this time. */
    Knowledge with(Row row, long seen) {
        return merge(new Knowledge(new TreeMap<>(
                Map.of(row.region(), row(row.id(), new Sums(row.plus(), row.minus()), seen)))));
    }

    /** Whether the row has grown beyond these sums. Its own server has then lost data. */
    boolean exceeds(Row row) {
        Part part = parts.get(row.region());
        Sums known = part == null ? null : part.rows.get(row.id());
        return known != null && (known.plus > row.plus() || known.minus > row.minus());
    }

    /** The count, for this region and at this time of its server. */
    RegionalCount count(String here, long micros) {
        SortedMap<String, RegionalCount.Part> counts = new TreeMap<>();
        counts.put(here, new RegionalCount.Part(0, Duration.ZERO));
        BigInteger sum = BigInteger.ZERO;
        for (Map.Entry<String, Part> part : parts.entrySet()) {
            long age = part.getKey().equals(here) ? 0 : Math.max(0, micros - part.getValue().seen);
            BigInteger value = part.getValue().value();
            counts.put(part.getKey(), new RegionalCount.Part(clamped(value), Duration.of(age, ChronoUnit.MICROS)));
            sum = sum.add(value);
        }
        return new RegionalCount(clamped(sum), Collections.unmodifiableSortedMap(counts));
    }

    private static long clamped(BigInteger value) {
        if (value.bitLength() < Long.SIZE) return value.longValue();
        return value.signum() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        parts.forEach((region, part) -> part.write(region, text));
        return text.toString();
    }
}
