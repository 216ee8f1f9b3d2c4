package dev.holdfast.bench.trial;

import java.time.Duration;

/**
 * The number and length of rounds.
 *
 * @param warmups rounds that do not count
 * @param compiling before those, for how long at most each contender runs {@linkplain WarmUp until its code is compiled}
 * @param rounds rounds that count
 * @param time the length of a round for each contender
 * @param slice the length of the {@link Slices} in which each round measures the throughput; zero to measure it with all else
 */
public record RoundPlan(int warmups, Duration compiling, int rounds, Duration time, Duration slice) {

    private static final Duration HALF = Duration.ofMillis(500);
    private static final Duration LONGEST_WARM_UP = Duration.ofSeconds(45);

    /** With the time of six rounds to compile; with none if no round is for warm-up. */
    public RoundPlan(int warmups, int rounds, Duration time) {
        this(warmups, warmups == 0 ? Duration.ZERO : time.multipliedBy(6), rounds, time, Duration.ZERO);
    }

    /** With so many times as long to compile, up to 45 s. */
    public RoundPlan compilingLonger(int times) {
        Duration longer = compiling.multipliedBy(times);
        return new RoundPlan(
                warmups, longer.compareTo(LONGEST_WARM_UP) < 0 ? longer : LONGEST_WARM_UP, rounds, time, slice);
    }

    /** Each JVM holds a shared lock only some hundred times a second, and all compile at once. */
    RoundPlan forSeveralJvms() {
        return compilingLonger(8);
    }

    /** The time for one contender if it needs all of its warm-up. A round without a length counts as 2.5 s. */
    Duration longest() {
        Duration round = time.isZero() ? Duration.ofMillis(2_500) : time.plus(slicedTime());
        return compiling.plus(round.multipliedBy(warmups + rounds));
    }

    /** How long each contender runs in slices in a round, in addition to its {@link #time}. */
    public Duration slicedTime() {
        return slice.isZero() ? Duration.ZERO : time.multipliedBy(2);
    }

    /** Rounds three times as long. For light loads: the operating system counts the CPU time of a process in steps of 10 ms. */
    RoundPlan longer() {
        return new RoundPlan(warmups, compiling, rounds, time.multipliedBy(3), slice);
    }

    /** At most three rounds of half a second. For many points or added latency, which outweigh everything else. */
    public RoundPlan shorter() {
        return new RoundPlan(warmups, compiling, Math.min(rounds, 3), time.compareTo(HALF) < 0 ? time : HALF, slice);
    }

    /**
     * Three times as many rounds of a quarter of the time, with the throughput measured in {@link Slices}. For contenders that are
     * nearly equal.
     *
     * @param threads of the work; several take some milliseconds to reach their pace and to stop, so their slices are longer
     */
    RoundPlan sliced(int threads) {
        return new RoundPlan(
                warmups, compiling, 3 * rounds, time.dividedBy(4), Duration.ofMillis(threads == 1 ? 5 : 50));
    }

    @Override
    public String toString() {
        return rounds + " rounds of " + time.toMillis() + " ms per library, after a JIT warm-up";
    }
}
