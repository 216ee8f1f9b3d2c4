package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.history.Fault;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;

/** The faults of the mild phase. A plain lock with the default TTL survives each of them, except {@link #RESTART}. */
final class MildPlan {

    static final long BETWEEN_MILLIS = 500;

    /** The last step, because a plain lock does not survive it. The victim holds on until the default pause of 3 s is over. */
    static final Plan.Step RESTART = new Plan.Step(Fault.RESTART, 0, 4_500, 0);

    private static final long SHORTEST_MILLIS = 50;
    private static final long LONGEST_MILLIS = 5_000;

    private record Planned(Fault fault, long millis) {}

    /** A short run gets the faults that find most, and half a minute has both ends of the range. The seed draws the rest. */
    private static final List<Planned> OPENING = List.of(
            new Planned(Fault.PARTITION, 600),
            new Planned(Fault.PAUSE, 400),
            new Planned(Fault.PARTITION, 400),
            new Planned(Fault.PAUSE, SHORTEST_MILLIS),
            new Planned(Fault.PARTITION, SHORTEST_MILLIS),
            new Planned(Fault.CUT, 0),
            new Planned(Fault.SLOW, LONGEST_MILLIS),
            new Planned(Fault.PAUSE, LONGEST_MILLIS),
            new Planned(Fault.PARTITION, LONGEST_MILLIS));

    private MildPlan() {}

    /** Returns the steps that end within this time, of those faults that are mild. */
    static List<Plan.Step> of(long seed, Collection<Fault> faults, long millis) {
        List<Planned> opening =
                OPENING.stream().filter(each -> faults.contains(each.fault())).toList();
        Random random = new Random(seed);
        List<Plan.Step> steps = new ArrayList<>();
        long at = 0;
        for (int i = 0; !opening.isEmpty() && at + BETWEEN_MILLIS < millis; i++) {
            Planned next = i < opening.size() ? opening.get(i) : draw(opening, random);
            long lasts = Math.min(next.millis(), millis - at - BETWEEN_MILLIS);
            steps.add(new Plan.Step(next.fault(), at, lasts, random.nextInt(1_000)));
            at += lasts + BETWEEN_MILLIS;
        }
        return steps;
    }

    /** The duration is log-uniform: short faults are frequent, as in production. */
    private static Planned draw(List<Planned> kinds, Random random) {
        Fault fault = kinds.get(random.nextInt(kinds.size())).fault();
        double millis = SHORTEST_MILLIS * Math.pow((double) LONGEST_MILLIS / SHORTEST_MILLIS, random.nextDouble());
        return new Planned(fault, fault == Fault.CUT ? 0 : (long) millis);
    }
}
