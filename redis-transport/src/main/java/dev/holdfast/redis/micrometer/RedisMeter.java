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
            "Time from sending a script to the server's answer. Errors that the server answers count too. Locks that share a command count once, as `lock_each`",
            new MeterTag("script", "name of the script's file; `other` above 250 of them"))),
    /** The meter {@code holdfast.redis.failures}. */
    FAILURES(counter(
            "holdfast.redis.failures",
            "Commands that failed. `unavailable`: not executed, and may succeed later; `refused`: not"
                    + " executed, and will be refused again; `unsent`: held back by a circuit breaker; `unknown`: sent"
                    + " and not answered, so perhaps executed; `other`: anything else",
            MeterTag.of("kind", FailureKind.values()))),
    /** The meter {@code holdfast.redis.script.resends}. */
    RESENDS(counter(
            "holdfast.redis.script.resends",
            "Scripts that were sent as text, because the server did not know their digest: at the first use,"
                    + " after a restart, after a failover")),
    /** The meter {@code holdfast.redis.messages}. */
    MESSAGES(counter("holdfast.redis.messages", "Messages that this client received")),
    /** The meter {@code holdfast.redis.subscriptions.resumed}. */
    RESUMED(counter(
            "holdfast.redis.subscriptions.resumed",
            "Subscriptions that were made again after a lost connection. Messages sent in between are lost")),
    /** The meter {@code holdfast.redis.resets}. */
    RESETS(counter(
            "holdfast.redis.resets",
            "Connections that were closed because an answer belonged to another command. This should never"
                    + " happen"));

    private final MeterDefinition definition;

    RedisMeter(MeterDefinition definition) {
        this.definition = definition;
    }

    /** {@return the name, description and tags of this meter} */
    public MeterDefinition definition() {
        return definition;
    }
}
