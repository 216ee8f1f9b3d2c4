package dev.holdfast.examples.check.client;

import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The baseline of the mild phase: a correct {@code SET NX PX} lock. Waiters poll, and a command without a reply is retried
 * with the same owner. It has no watchdog, because no hold of that phase lasts until a renewal would be due.
 */
record PlainLock(RedisTransport redis, String name, Duration ttl) implements TestedLock {

    private static final long POLL_MILLIS = 20;

    private static final Script SET = Script.of("plain_acquire", """
            local set = redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
            return {(set or redis.call('GET', KEYS[1]) == ARGV[1]) and '1' or '0'}
            """);
    private static final Script DELETE = Script.of("plain_release", """
            return {tostring(redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0)}
            """);

    private enum Reply {
        YES,
        NO,
        UNKNOWN
    }

    @Override
    public Held acquire() throws InterruptedException {
        String owner = UUID.randomUUID().toString();
        while (send(SET, owner, Long.toString(ttl.toMillis())) != Reply.YES) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        // It has no fencing tokens. The time identifies the hold in the history.
        return new Held(TimeSource.system().nanos(), () -> true, told -> {}, () -> release(owner));
    }

    private String release(String owner) {
        Reply reply = send(DELETE, owner);
        if (reply == Reply.NO) {
            return "LOST";
        }
        try {
            for (; reply == Reply.UNKNOWN; reply = send(DELETE, owner)) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
            return "RELEASED";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "UNKNOWN";
        }
    }

    private Reply send(Script script, String... arguments) {
        try {
            List<String> reply = redis.eval(script, List.of(Keys.of(name, "lock")), List.of(arguments))
                    .toCompletableFuture()
                    .join();
            return reply.get(0).equals("1") ? Reply.YES : Reply.NO;
        } catch (CompletionException e) {
            return Reply.UNKNOWN;
        }
    }
}
