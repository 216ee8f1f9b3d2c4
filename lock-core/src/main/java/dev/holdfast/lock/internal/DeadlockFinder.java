package dev.holdfast.lock.internal;

import dev.holdfast.lock.inspect.Deadlock;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** An inspector that returns the gaps of a deadlock search to its caller, for {@code holdfast doctor}. */
public interface DeadlockFinder {

    /** As {@link dev.holdfast.lock.inspect.Inspector#findDeadlocksAsync}, but returns the gaps instead of logging them. */
    CompletionStage<Result> searchDeadlocks();

    /**
     * The result of one search.
     *
     * @param gaps why a deadlock may have been missed, such as "2 of 40 clients did not reply"; empty if the search was complete
     */
    record Result(List<Deadlock> deadlocks, List<String> gaps) {}
}
