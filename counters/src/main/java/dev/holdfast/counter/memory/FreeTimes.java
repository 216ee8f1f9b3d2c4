package dev.holdfast.counter.memory;

import dev.holdfast.counter.spi.RateStore.Span;
import java.util.ArrayList;
import java.util.List;

/**
 * Times that were taken from a rate limit and given back, between others that are still taken; as in {@code
 * rate_free.lua}. Times are microseconds, and parts of one; the oldest is first, and none touches the next. Immutable.
 *
 * @param permits how many parts a microsecond has
 */
record FreeTimes(long permits, List<Free> all) {

    /** From one time to another. */
    record Free(Span from, Span to) {}

    /**
     * Times to be taken together.
     *
     * @param parts the last one may reach into what is free for ever
     * @param left the free times without them
     */
    record Choice(List<Free> parts, FreeTimes left) {

        Span begin() {
            return parts.get(0).from;
        }

        Span end() {
            return parts.get(parts.size() - 1).to;
        }
    }

    static boolean isLess(Span one, Span other) {
        return one.micros() < other.micros() || (one.micros() == other.micros() && one.rest() < other.rest());
    }

    private static Span later(Span one, Span other) {
        return isLess(one, other) ? other : one;
    }

    private static Span earlier(Span one, Span other) {
        return isLess(one, other) ? one : other;
    }

    private Span plus(Span one, Span other) {
        return InMemoryRateStore.plus(one, other, permits);
    }

    private Span minus(Span one, Span other) {
        long rest = one.rest() - other.rest();
        long borrowed = rest < 0 ? 1 : 0;
        return new Span(one.micros() - other.micros() - borrowed, rest + borrowed * permits);
    }

    /** Without what is over. */
    FreeTimes from(long now) {
        Span present = new Span(now, 0);
        return new FreeTimes(
                permits,
                all.stream()
                        .filter(each -> isLess(present, each.to))
                        .map(each -> new Free(later(each.from, present), each.to))
                        .toList());
    }

    /**
     * The first times that are long enough together, and near enough to each other.
     *
     * @param tail when everything is free
     */
    Choice choose(Span cost, Span capacity, Span tail) {
        for (int first = 0; ; first++) {
            Choice choice = from(first, cost, tail);
            if (!isLess(plus(choice.begin(), capacity), choice.end())) return choice;
        }
    }

    private Choice from(int first, Span cost, Span tail) {
        List<Free> parts = new ArrayList<>();
        List<Free> left = new ArrayList<>(all.subList(0, first));
        Span missing = cost;
        for (int i = first; i < all.size(); i++) {
            Free each = all.get(i);
            Span ends = plus(each.from, missing);
            if (!isLess(each.to, ends)) {
                parts.add(new Free(each.from, ends));
                if (isLess(ends, each.to)) left.add(new Free(ends, each.to));
                left.addAll(all.subList(i + 1, all.size()));
                return new Choice(parts, new FreeTimes(permits, left));
            }
            parts.add(each);
            missing = minus(missing, minus(each.to, each.from));
        }
        parts.add(new Free(tail, plus(tail, missing)));
        return new Choice(parts, new FreeTimes(permits, left));
    }

    /** With a further free time, joined with those that it touches. */
    FreeTimes with(Free added) {
        List<Free> others = new ArrayList<>();
        Free joined = added;
        for (Free each : all) {
            if (isLess(each.to, joined.from) || isLess(joined.to, each.from)) others.add(each);
            else joined = new Free(earlier(each.from, joined.from), later(each.to, joined.to));
        }
        int at = 0;
        while (at < others.size() && isLess(others.get(at).from, joined.from)) at++;
        others.add(at, joined);
        return new FreeTimes(permits, others);
    }

    /** Whether the last one reaches to this time. */
    boolean reach(Span end) {
        return !all.isEmpty() && !isLess(last().to, end);
    }

    Free last() {
        return all.get(all.size() - 1);
    }

    FreeTimes withoutLast() {
        return new FreeTimes(permits, all.subList(0, all.size() - 1));
    }
}
