package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.PlainLeaseStore;
import dev.holdfast.lock.spi.Copies;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.redis.Script;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Plain locks in Redis: one string key that the application names, outside any namespace. Its value is the owner id, which
 * contains the 128 random bits of its client.
 */
final class RedisPlainStore extends PlainLeaseStore {

    private static final Script ACQUIRE = load("plain_acquire.lua").orCommand("SET");
    private static final Script CONFIRM = load("plain_renew.lua").allowOom();
    private static final Script RENEW = CONFIRM.asRenewal();
    private static final Script LEAVE = load("plain_leave.lua").allowOom().asUpkeep();

    private final RedisLeaseStore store;

    RedisPlainStore(RedisLeaseStore store) {
        this.store = store;
    }

    private static Script load(String file) {
        return LockScripts.load(file).naming(0, 0);
    }

    @Override
    protected CompletionStage<Boolean> setIfAbsent(String key, OwnerId owner, Duration lease) {
        return store.runAlone(ACQUIRE, List.of(key), List.of(owner.text(), "NX", "PX", millis(lease)))
                .thenApply(reply -> reply.get(0).equals("OK"));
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
        return asHolder(LEAVE, key, owner, Duration.ZERO);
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
