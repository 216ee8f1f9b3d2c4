package dev.holdfast.examples.check.history;

/** The kinds of servers. */
public enum SetUp {
    SINGLE("one server"),
    SENTINEL("a primary with two replicas and three Sentinels"),
    CLUSTER("a Redis Cluster of three primaries with a replica each"),
    QUORUM("a quorum of three independent servers"),
    GIVEN("an existing server");

    private final String text;

    SetUp(String text) {
        this.text = text;
    }

    /** For people. */
    public String text() {
        return text;
    }
}
