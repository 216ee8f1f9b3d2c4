package dev.holdfast.lock.simulation;

import java.util.Random;

/**
 * The settings and optional operations of one run.
 *
 * @param defaultRetries whether clients keep the default retry timeout, which counts once for each outage
 * @param serverClocks whether failures name their server's outage clock, as those of a Redis transport do
 * @param listener whether clients have a listener
 * @param durability whether some callers wait for replicas
 * @param minimumHolds whether some callers set a minimum hold
 * @param revocations whether an operator releases leases by force
 * @param equalOptions whether most callers of retained locks have the same options, and come back at once
 */
record Features(
        boolean defaultRetries,
        boolean serverClocks,
        boolean listener,
        boolean durability,
        boolean minimumHolds,
        boolean revocations,
        boolean equalOptions) {

    static Features of(Random random, Scenario scenario, FaultProfile faults) {
        return new Features(
                random.nextInt(3) > 0,
                random.nextInt(3) > 0,
                random.nextBoolean(),
                Event.DURABLE_HOLD.belongsTo(scenario) && random.nextInt(3) == 0,
                Event.MINIMUM_HOLD.belongsTo(scenario) && random.nextInt(4) == 0,
                Event.REVOCATION.belongsTo(scenario) && faults.isSevere() && random.nextInt(3) == 0,
                scenario == Scenario.RETENTION && random.nextBoolean());
    }
}
