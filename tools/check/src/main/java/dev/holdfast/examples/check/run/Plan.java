package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.history.Fault;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Which faults come when. All of it follows from the seed, so the same seed breaks the same things in the same order. */
final class Plan {

    /** For the last fault to end, and for the last waiters after that. */
    static final long QUIET_MILLIS = 9_000;

    /** Between two faults, if the first lasted longer than planned. */
    static final long BREATH_MILLIS = 1_500;

    /**
     * The last of them comes first. Without them some checks have nothing to judge, and that the locks of a killed client stay
     * taken, if they do, shows only after a while.
     */
    private static final List<Fault> FIRST = List.of(Fault.PAUSE, Fault.KILL);

    private static final long FIRST_MILLIS = 1_500;
    private static final long STEP_MILLIS = 4_500;

    private Plan() {}

    /**
     * One fault.
     *
     * @param at milliseconds after the beginning of the run
     * @param lasts how long it is left as it is
     * @param choice which client or server it befalls
     */
    record Step(Fault fault, long at, long lasts, int choice) {}

    /** At least one fault if there are any, and each kind once before one comes again. */
    static List<Step> of(long seed, Collection<Fault> chosen, long millis, long leaseMillis) {
        List<Fault> faults = severe(chosen);
        Random random = new Random(seed);
        List<Step> steps = new ArrayList<>();
        List<Fault> deck = new ArrayList<>();
        for (long at = FIRST_MILLIS; !faults.isEmpty() && fits(at, millis, steps); at += STEP_MILLIS) {
            if (deck.isEmpty()) {
                deck.addAll(faults);
                Collections.shuffle(deck, random);
                if (steps.isEmpty()) {
                    FIRST.stream().filter(deck::remove).forEach(deck::add);
                }
            }
            Fault fault = deck.remove(deck.size() - 1);
            steps.add(new Step(fault, at, lasts(fault, leaseMillis, random), random.nextInt(1_000)));
        }
        return steps;
    }

    /** The chosen kinds of faults for which the plan has no room. */
    static List<Fault> unplanned(Collection<Fault> chosen, List<Step> plan) {
        return severe(chosen).stream()
                .filter(fault -> plan.stream().noneMatch(step -> step.fault() == fault))
                .toList();
    }

    private static List<Fault> severe(Collection<Fault> chosen) {
        return chosen.stream()
                .filter(fault -> fault != Fault.SLOW && fault != Fault.RESTART)
                .toList();
    }

    private static boolean fits(long at, long millis, List<Step> steps) {
        return steps.isEmpty() || at < millis - QUIET_MILLIS;
    }

    private static long lasts(Fault fault, long leaseMillis, Random random) {
        return switch (fault) {
            case KILL, CUT, SLOW, RESTART, CLOCK -> 0;
            case PAUSE -> leaseMillis + 500 + random.nextInt(1_000);
            case PARTITION -> 500 + random.nextInt((int) leaseMillis + 1_000);
            case CRASH, FREEZE -> 300 + random.nextInt(1_500);
        };
    }
}
