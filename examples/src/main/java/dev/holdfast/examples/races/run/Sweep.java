package dev.holdfast.examples.races.run;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Removes the data of the races from a server that was not started for them. Most of it expires by itself. The state of
 * id sequences, event sequences and unfinished sagas never expires, as applications need it to stay.
 */
final class Sweep {

    /** Returns the next cursor, and the keys. */
    private static final Script SCAN = Script.of("races_scan", """
            local page = redis.call('SCAN', ARGV[1], 'MATCH', ARGV[2], 'COUNT', 500)
            return {page[1], unpack(page[2])}
            """);

    /** One key at a time: on a cluster each may have another slot. */
    private static final Script DELETE = Script.of("races_delete", "redis.call('UNLINK', KEYS[1]) return {'OK'}");

    private Sweep() {}

    /** Removes every key whose name contains this text, or says on standard error that some are left. */
    static void keysWith(RedisTransport redis, String part) {
        try {
            for (RedisTransport node : redis.nodes()) sweep(node, '*' + part + '*');
        } catch (CompletionException failure) {
            System.err.println("demo: keys that contain " + part + " are left on the server: "
                    + failure.getCause().getMessage());
        }
    }

    private static void sweep(RedisTransport node, String pattern) {
        String cursor = "0";
        do {
            List<String> page = node.eval(SCAN, List.of(), List.of(cursor, pattern))
                    .toCompletableFuture()
                    .join();
            CompletableFuture.allOf(page.stream()
                            .skip(1)
                            .map(key ->
                                    node.eval(DELETE, List.of(key), List.of()).toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            cursor = page.get(0);
        } while (!cursor.equals("0"));
    }
}
