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
    record Free(Span from, Span to) {

        /** Moved within the queue and rounded outwards, as by {@code moved} in {@code rate_queue.lua}. May be empty. */
        Free moved(long by, long start) {
            return new Free(
                    new Span(Math.max(from.micros() + by, start), 0),
                    new Span(to.micros() + by + (to.rest() > 0 ? 1 : 0), 0));
        }

        /** The part between two times. May be empty. */
        Free within(Span start, Span end) {
            return new Free(later(from, start), earlier(to, end));
        }

        boolean isEmpty() {
            return !isLess(from, to);
        }
    }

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

    /** Moved with the queue to another pace, whose queue lies between {@code start} and {@code tail}. */
    FreeTimes moved(long newPermits, long by, long start, Span tail) {
        return new FreeTimes(
                newPermits,
                all.stream()
                        .map(each -> each.moved(by, start).within(Span.ZERO, tail))
                        .filter(each -> !each.isEmpty())
                        .toList());
    }

    /** What is left of a length of time without these times. */
    Span deductedFrom(Span length) {
        Span left = length;
        for (Free each : all) left = minus(left, minus(each.to, each.from));
        return left;
    }

    /**
     * The first times that are long enough together, and near enough to each other.
     *
     * @param tail when everything is free
     * @param skipFirst whether to leave the first time alone
     */
    Choice choose(Span cost, Span capacity, Span tail, boolean skipFirst) {
        int first = skipFirst ? 1 : 0;
        int last = first;
        Span missing = cost;
        while (true) {
            Span begins = last < all.size() ? all.get(last).from : tail;
            Span ends = plus(begins, missing);
            if (last < all.size() && isLess(all.get(last).to, ends)) {
                missing = minus(ends, all.get(last).to);
                last++;
            } else if (first < last && isLess(plus(all.get(first).from, capacity), ends)) {
                missing = plus(missing, minus(all.get(first).to, all.get(first).from));
                first++;
            } else {
                return take(first, last, new Free(begins, ends));
            }
        }
    }

    /** Takes the times from {@code first} until before {@code last}, and a part of that one or of the tail. */
    private Choice take(int first, int last, Free lastPart) {
        List<Free> parts = new ArrayList<>(all.subList(first, last));
        parts.add(lastPart);
        List<Free> left = new ArrayList<>(all.subList(0, first));
        if (last < all.size()) {
            if (isLess(lastPart.to, all.get(last).to)) left.add(new Free(lastPart.to, all.get(last).to));
            left.addAll(all.subList(last + 1, all.size()));
        }
        return new Choice(parts, new FreeTimes(permits, left));
    }

    /** Whether the first time has begun and is shorter than the cost. Reusing it would fragment the list. */
    boolean beginsWithRemnant(long now, Span cost) {
        return !all.isEmpty() && all.get(0).from.micros() == now && isLess(all.get(0).to, plus(all.get(0).from, cost));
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
