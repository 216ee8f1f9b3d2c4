package dev.holdfast.bench.subject;

/** What a thread repeats. */
@FunctionalInterface
public interface Action {
    void run() throws Exception;

    /** The number of operations in one run. */
    default int operations() {
        return 1;
    }

    /** Waits until all started operations are complete. */
    default void finish() throws Exception {}
}
