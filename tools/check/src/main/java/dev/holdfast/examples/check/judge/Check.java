package dev.holdfast.examples.check.judge;

/** What is checked, and the lock or counter that is broken on purpose to show that the check would notice. */
public enum Check {
    ONE_HOLDER(
            "Mutual exclusion",
            "Mutual exclusion",
            "no two threads were between acquire() and release() of one lock at the same moment",
            "plain-del",
            "SET NX PX, released by a DEL without an owner check"),
    TOKENS(
            "Fencing tokens increase",
            "Fencing tokens",
            "each later holder had a larger token",
            "own-numbers",
            "each client generates its own tokens"),
    WRITES(
            "Stale writes are rejected",
            "Fence gates and guards",
            "the protected resource accepted no older token after a newer one",
            "no-check",
            "the resource accepts every write without checking the token"),
    LOSSES(
            "Lost leases are reported",
            "Loss of a lease",
            "every holder that lost its lease was notified",
            "no-notice",
            "SET NX PX, and the holder is not notified when the TTL expires"),
    WAITS(
            "No endless waits",
            "Fairness",
            "every acquire() call completed",
            "no-expiry",
            "SET NX with a TTL of one hour: a crashed holder keeps the lock"),
    COUNTS(
            "Each increment counts once",
            "Counters",
            "the counter includes every acknowledged increment, and each unacknowledged one at most once",
            "get-set",
            "non-atomic increment: GET, then SET");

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

    /** The section of docs/reference/guarantees.md that promises it. */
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
