package dev.holdfast.examples.check.client;

import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The lock that people write themselves, with one mistake. Apart from that it is careful: it measures its lease from before the
 * request, removes only its own key, and takes its tokens from the server.
 *
 * @param twin the mistake, as {@link dev.holdfast.examples.check.judge.Check} names it
 */
record NaiveLock(RedisTransport redis, String name, String twin) implements TestedLock {

    /** Shorter than some of the work, as in real life. */
    static final long LEASE_MILLIS = 200;

    private static final long AN_HOUR = 3_600_000;
    private static final long POLL_MILLIS = 5;

    private static final Script SET = Script.of("naive_acquire", """
            if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return {'0'} end
            return {tostring(redis.call('INCRBY', KEYS[2], 1))}
            """);

    private static final Script DELETE_OWN = Script.of("naive_release", """
            if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end
            return {'OK'}
            """);

    private static final Script DELETE = Script.of("naive_delete", "redis.call('DEL', KEYS[1]) return {'OK'}");

    /** For {@code own-numbers}. */
    private static final AtomicLong HOLDS = new AtomicLong();

    @Override
    public Held acquire() throws InterruptedException {
        String owner = UUID.randomUUID().toString();
        long lease = twin.equals("no-expiry") ? AN_HOUR : LEASE_MILLIS;
        while (true) {
            long asked = TimeSource.system().nanos();
            String token = run(SET, owner, Long.toString(lease));
            if (!token.equals("0")) {
                long own = twin.equals("own-numbers") ? HOLDS.incrementAndGet() : Long.parseLong(token);
                long deadline = asked + TimeUnit.MILLISECONDS.toNanos(lease);
                return new Held(
                        own,
                        () -> twin.equals("no-notice") || TimeSource.system().nanos() - deadline < 0,
                        told -> {}, // There is nobody who could tell.
                        () -> {
                            run(twin.equals("plain-del") ? DELETE : DELETE_OWN, owner);
                            return "RELEASED";
                        });
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private String run(Script script, String... arguments) {
        return redis.eval(script, List.of(Keys.of(name, "lock"), Keys.of(name, "count")), List.of(arguments))
                .toCompletableFuture()
                .join()
                .get(0);
    }
}
