package dev.holdfast.examples.check.run;

import dev.holdfast.Holdfast;
import dev.holdfast.examples.check.client.Task;
import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.Script;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** The run's own connection: it looks at the server, reads the counters in the end, and removes everything. */
final class Keeper {

    /** Everything that a lock and a counter keep. */
    private static final List<String> KINDS = List.of("lock", "fence", "queue", "asked", "count");

    private static final Script DELETE = Script.of("check_delete", """
            for _, key in ipairs(KEYS) do redis.call('DEL', key) end
            return {'OK'}
            """);

    private final Holdfast holdfast;
    private final String prefix;

    /** @param prefix of all names on the server */
    Keeper(Holdfast holdfast, String prefix) {
        this.holdfast = holdfast;
        this.prefix = prefix;
    }

    String version() {
        return holdfast.transport().server().version();
    }

    boolean isCluster() {
        return holdfast.transport().server().cluster();
    }

    /** One of the locks, on whose server the faults of a cluster happen. */
    String lock() {
        return prefix + Task.LOCKS.get(0);
    }

    /** Empty if the server does not tell. */
    OptionalLong total(String counter) {
        try {
            return OptionalLong.of(holdfast.counter(prefix + counter).get());
        } catch (HoldfastException silent) {
            return OptionalLong.empty();
        }
    }

    /** Removes what the run has left on the server. What cannot be removed now expires. */
    void sweep() {
        Stream<String> twins =
                Stream.of(Check.values()).map(Check::twin).flatMap(twin -> Stream.of(twin + "/a", twin + "/hits"));
        Stream.of(Task.LOCKS.stream(), Task.MILD_LOCKS.stream(), Stream.of(Task.COUNTER), twins)
                .flatMap(names -> names)
                .forEach(name -> sweep(prefix + name));
    }

    private void sweep(String name) {
        List<String> keys = KINDS.stream().map(kind -> Keys.of(name, kind)).toList();
        try {
            holdfast.transport()
                    .eval(DELETE, keys, List.of())
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException silent) {
            // It has an expiry.
        }
    }
}
