package dev.holdfast.examples.check.history;

import java.util.Locale;

/** What a line of a history says. The text of each names the number and the text of the line in brackets. */
public enum What {
    ASKS("the thread wants the lock from now on"),
    GETS("it acquired the lock [token]"),
    HOLDS("it held the lock at this moment: it looked at the clock, asked its lease, and that said yes [token]"),
    MISSES("its lease said no [token]"),
    TOLD("it was told that it had lost the lock [token, cause]"),
    LEAVES("it is about to release the lock [token]"),
    LEFT("the release is over [token, outcome]"),
    FAILS("there was an exception in place of the lock [0, exception]"),

    TAKES("the resource took a write [token, thread]"),
    REFUSES("the resource refused a write, because it had taken one with a larger token [token, thread]"),

    ADDS("the thread is about to add one to the counter"),
    ADDED("it was counted [the new value]"),
    UNSURE("there was no answer, so it may have been counted [0, exception]"),
    REJECTED("it was certainly not counted [0, exception]"),
    TOTAL("the counter, when all had ended [value]"),

    FACT("a setting of the run [0, value]"),
    BREAKS("this fault begins [the client, or by how many milliseconds a clock is set; what is done]"),
    MENDS("it is over [as before]"),
    OMITS("this fault was not tried [0, why]"),
    WARM("the warm-up of the mild phase is over; waits count from here"),
    ENDS("everybody is told to end");

    private final String text;

    What(String text) {
        this.text = text;
    }

    /** For the description of the format. */
    String text() {
        return text;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
