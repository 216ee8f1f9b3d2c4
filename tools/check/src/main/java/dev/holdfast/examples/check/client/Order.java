package dev.holdfast.examples.check.client;

/** What a client is told after its {@link Task}. */
public sealed interface Order {

    /**
     * Begin to work.
     *
     * @param origin the beginning of the run, in nanoseconds of the clock that all processes of a machine share
     */
    record Begin(long origin) implements Order {}

    /** From now on whoever is about to write waits, or goes on. */
    record Cling(boolean now) implements Order {}

    /** A {@link Task.Write} of this thread was taken or refused. */
    record Written(String who) implements Order {}

    /** Answer the last requests, and end. */
    record End() implements Order {}
}
