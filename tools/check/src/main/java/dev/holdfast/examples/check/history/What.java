package dev.holdfast.examples.check.history;

import java.util.Locale;

/** What a line of a history says. The text of each names the number and the text of the line in brackets. */
public enum What {
    ASKS("the thread calls acquire()"),
    GETS("it acquired the lock [token]"),
    HOLDS("it held the lock at this moment: it read the clock, and then isHeld() returned true [token]"),
    MISSES("isHeld() returned false [token]"),
    TOLD("it was notified that it had lost the lease [token, cause]"),
    LEAVES("it is about to release the lock [token]"),
    LEFT("the release completed [token, outcome]"),
    FAILS("acquire() threw an exception [0, exception]"),

    TAKES("the resource accepted a write [token, thread]"),
    REFUSES("the resource rejected a write, because it had accepted one with a larger token [token, thread]"),

    ADDS("the thread is about to increment the counter"),
    ADDED("the increment was applied [the new value]"),
    UNSURE("there was no reply, so the increment may have been applied [0, exception]"),
    REJECTED("the increment was definitely not applied [0, exception]"),
    TOTAL("the final value of the counter [value]"),

    FACT("a setting of the run [0, value]"),
    BREAKS("this fault begins [the client, or by how many milliseconds a clock is set; what is done]"),
    MENDS("the fault ends [as above]"),
    OMITS("this fault was skipped [0, reason]"),
    WARM("the warm-up of the mild phase is over; waits count from here"),
    ENDS("all clients are asked to stop");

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
