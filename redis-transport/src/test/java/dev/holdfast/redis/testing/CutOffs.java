package dev.holdfast.redis.testing;

import dev.holdfast.lock.internal.LeaseHolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A holder that records when it is told of a split brain. For one thread. */
public final class CutOffs implements LeaseHolder {

    /** The arguments of one call. */
    public record CutOff(Predicate<String> names, Duration since, Duration untilSuccessor) {}

    public final List<CutOff> all = new ArrayList<>();

    @Override
    public boolean holds(Predicate<String> names) {
        return true;
    }

    @Override
    public void cutOff(Predicate<String> names, Duration since, Duration untilSuccessor) {
        all.add(new CutOff(names, since, untilSuccessor));
    }
}
