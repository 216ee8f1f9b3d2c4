package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Durations;
import dev.holdfast.lock.internal.PlainLeaseStore;
import dev.holdfast.lock.internal.ShardedStore;
import dev.holdfast.lock.spi.Copies;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.redis.Script;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Plain locks in Redis: one string key that the application names, outside any namespace. Its value is the owner id, which
 * contains the 128 random bits of its client.
 */
final class RedisPlainStore extends PlainLeaseStore implements ShardedStore {

    private static final Script ACQUIRE = load("plain_acquire.lua").orCommand("SET");
    private static final Script CONFIRM = load("plain_renew.lua").allowOom();
    private static final Script RENEW = CONFIRM.asRenewal();
    private static final Script LEAVE = load("plain_leave.lua").allowOom().asUpkeep();
    private static final Script INSPECT = load("plain_inspect.lua").allowOom().asReading();

    private static final System.Logger LOG = AsyncLog.of(RedisPlainStore.class.getName());

    private final RedisLeaseStore store;

    RedisPlainStore(RedisLeaseStore store) {
        this.store = store;
    }

    private static Script load(String file) {
        return LockScripts.load(file).naming(0, 0);
    }

    @Override
    public String shardOf(String key) {
        return store.shardOfKey(key);
    }

    @Override
    protected CompletionStage<Boolean> setIfAbsent(String key, OwnerId owner, Duration lease) {
        return store.runAlone(ACQUIRE, List.of(key), List.of(owner.text(), "NX", "PX", millis(lease)))
                .thenApply(reply -> reply.get(0).equals("OK"));
    }

    @Override
    public void logKey(String key) {
        store.runAlone(INSPECT, List.of(key), List.of()).thenAccept(reply -> {
            long ttl = Long.parseLong(reply.get(1));
            if (ttl == -2) return;
            LOG.log(
                    ttl < 0 ? Level.WARNING : Level.INFO,
                    "waiting for the plain lock ''{0}'' for over 10 s: the key has the type {1} and {2}",
                    key,
                    reply.get(0),
                    ttl < 0 ? "no TTL, so it never expires" : "a TTL of " + Durations.text(Duration.ofMillis(ttl)));
        });
    }

    @Override
    protected CompletionStage<Boolean> exists(String key) {
        return store.runAlone(INSPECT, List.of(key), List.of())
                .thenApply(reply -> !reply.get(1).equals("-2"));
    }

    @Override
    protected CompletionStage<Boolean> confirm(String key, OwnerId owner, Duration lease) {
        return asHolder(CONFIRM, key, owner, lease);
    }

    @Override
    public CompletionStage<Boolean> renew(String key, OwnerId owner, Duration lease) {
        return asHolder(RENEW, key, owner, lease);
    }

    @Override
    public CompletionStage<Boolean> leave(String key, OwnerId owner) {
        return leaveAfter(key, owner, Duration.ZERO);
    }

    @Override
    public CompletionStage<Boolean> leaveAfter(String key, OwnerId owner, Duration delay) {
        return asHolder(LEAVE, key, owner, delay);
    }

    private CompletionStage<Boolean> asHolder(Script script, String key, OwnerId owner, Duration ttl) {
        return store.runAlone(script, List.of(key), List.of(owner.text(), millis(ttl)))
                .thenApply(RedisLeaseStore::isYes);
    }

    @Override
    public CompletionStage<Optional<Copies>> secure(
            String key, OwnerId owner, Duration lease, Copies wanted, Duration timeout) {
        return store.renewThenWait(RENEW, List.of(key), List.of(owner.text(), millis(lease)), wanted, timeout);
    }

    @Override
    public void mustOffer(Copies wanted) {
        store.mustOffer(wanted);
    }

    /** Does nothing: this view has nothing of its own. */
    @Override
    public void close() {}

    private static String millis(Duration time) {
        return Long.toString(time.toMillis());
    }
}
