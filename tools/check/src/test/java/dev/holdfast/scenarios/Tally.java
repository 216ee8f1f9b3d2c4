package dev.holdfast.scenarios;

import dev.holdfast.scenarios.Scenario.Harm;

/**
 * Checks the values of a counter that one thread at a time increments. Each acknowledged increment adds one, an unknown one at
 * most one, and a rejected one nothing. A failover can set the counter back once, but not below what was replicated.
 */
final class Tally {

    private final Witness witness;
    private long last;
    private long replicated;
    private boolean setBack;

    /** Unknown increments that have not shown up in a value. They may still be executed. */
    private long unknown;

    Tally(Witness witness) {
        this.witness = witness;
    }

    void acknowledged(long value) {
        read(value - 1);
        last = value;
    }

    void unknown() {
        unknown++;
    }

    /** The increments so far are too old for a failover to lose them. */
    void replicated() {
        replicated = last;
    }

    void read(long value) {
        String detail = "the count went from " + last + " to " + value + ", with " + unknown + " unknown increments";
        if (value < last) {
            witness.record(setBack || value < replicated ? Harm.WRONG_COUNT : Harm.LOST_INCREMENT, detail);
            setBack = true;
        } else if (value > last + unknown) witness.record(Harm.WRONG_COUNT, detail);
        else unknown -= value - last;
        last = value;
    }
}
