package dev.holdfast.examples.check.judge;

/** What is checked, and the lock or counter that is broken on purpose to show that the check would notice. */
public enum Check {
    ONE_HOLDER(
            "One holder at a time",
            "One holder",
            "no two threads were between acquire() and release() of one lock at the same moment",
            "plain-del",
            "SET NX PX, released by a DEL that does not look whose lock it is"),
    TOKENS(
            "Fencing tokens grow",
            "Fencing tokens",
            "who held a lock later had a larger token",
            "own-numbers",
            "each client numbers its own holds"),
    WRITES(
            "No older write after a newer one",
            "Fence gates and guards",
            "what the lock protects refused the writes of earlier holders",
            "no-check",
            "the resource takes every write and does not look at the token"),
    LOSSES(
            "Losses are told",
            "Loss of a lease",
            "who lost a lock before its release was told so",
            "no-notice",
            "SET NX PX, and nobody tells the holder that the time is over"),
    WAITS(
            "Nobody waits for ever",
            "Order of waiting",
            "everybody who asked for a lock had an answer",
            "no-expiry",
            "SET NX with an expiry of an hour: who dies keeps the lock"),
    COUNTS(
            "Each increment counts once",
            "Counters",
            "the counter has all acknowledged increments, and unknown ones at most once",
            "get-set",
            "GET, then SET with one more");

    private final String title;
    private final String guarantee;
    private final String promise;
    private final String twin;
    private final String mistake;

    Check(String title, String guarantee, String promise, String twin, String mistake) {
        this.title = title;
        this.guarantee = guarantee;
        this.promise = promise;
        this.twin = twin;
        this.mistake = mistake;
    }

    public String title() {
        return title;
    }

    /** The section of docs/guarantees.md that promises it. */
    public String guarantee() {
        return guarantee;
    }

    /** What is true if it held. */
    public String promise() {
        return promise;
    }

    /** The subject that is broken on purpose. */
    public String twin() {
        return twin;
    }

    /** What is wrong with it. */
    public String mistake() {
        return mistake;
    }
}
