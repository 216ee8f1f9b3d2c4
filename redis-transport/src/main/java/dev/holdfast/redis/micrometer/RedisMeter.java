package dev.holdfast.redis.micrometer;

import static dev.holdfast.lock.micrometer.MeterDefinition.counter;
import static dev.holdfast.lock.micrometer.MeterDefinition.timer;

import dev.holdfast.lock.micrometer.FailureKind;
import dev.holdfast.lock.micrometer.MeterDefinition;
import dev.holdfast.lock.micrometer.MeterTag;

/** The meters of a transport. */
public enum RedisMeter {
    /** The meter {@code holdfast.redis.roundtrip}. */
    ROUND_TRIP(timer(
            "holdfast.redis.roundtrip",
            "Round-trip time of a script, including error replies. Lock operations batched into one "
                    + "command count once, as `lock_each`",
            new MeterTag("script", "the script's file name; `other` beyond 250 scripts"))),
    /** The meter {@code holdfast.redis.failures}. */
    FAILURES(counter(
            "holdfast.redis.failures",
            "Failed commands. `unavailable`: not executed, retryable; `refused`: not executed, not "
                    + "retryable; `unsent`: blocked by an open circuit breaker; `unknown`: sent without a reply, "
                    + "so possibly executed; `other`: anything else",
            MeterTag.of("kind", FailureKind.values()))),
    /** The meter {@code holdfast.redis.script.resends}. */
    RESENDS(counter(
            "holdfast.redis.script.resends",
            "Scripts sent in full because they were not in the server's script cache: on first use, or "
                    + "after a restart or failover")),
    /** The meter {@code holdfast.redis.messages}. */
    MESSAGES(counter("holdfast.redis.messages", "Pub/sub notifications received")),
    /** The meter {@code holdfast.redis.subscriptions.resumed}. */
    RESUMED(counter(
            "holdfast.redis.subscriptions.resumed",
            "Resubscriptions after a reconnect. Notifications published during the gap are lost")),
    /** The meter {@code holdfast.redis.resets}. */
    RESETS(counter(
            "holdfast.redis.resets",
            "Connections closed because a reply did not match its request. This should never" + " happen"));

    private final MeterDefinition definition;

    RedisMeter(MeterDefinition definition) {
        this.definition = definition;
    }

    /** {@return the name, description and tags of this meter} */
    public MeterDefinition definition() {
        return definition;
    }
}
