package dev.holdfast.lock.memory;

import dev.holdfast.lock.internal.PlainLeaseStore;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Plain locks in memory: the locks of a store of their own, for which nobody queues. */
final class InMemoryPlainStore extends PlainLeaseStore {

    private final InMemoryLeaseStore keys;

    InMemoryPlainStore(InMemoryLeaseStore keys) {
        this.keys = keys;
    }

    @Override
    protected CompletionStage<Boolean> setIfAbsent(String key, OwnerId owner, Duration lease) {
        return keys.acquire(key, owner, lease, false).thenApply(Reply.Granted.class::isInstance);
    }

    @Override
    protected CompletionStage<Boolean> exists(String key) {
        return keys.inspector()
                .inspect(Kind.LOCK, key)
                .thenApply(state -> !state.holders().isEmpty());
    }

    @Override
    public CompletionStage<Boolean> renew(String key, OwnerId owner, Duration lease) {
        return keys.renew(key, owner, lease);
    }

    @Override
    public CompletionStage<Boolean> leave(String key, OwnerId owner) {
        return keys.leave(key, owner);
    }

    @Override
    public CompletionStage<Boolean> leaveAfter(String key, OwnerId owner, Duration delay) {
        return keys.leaveAfter(key, owner, delay);
    }

    @Override
    public void close() {
        keys.close();
    }
}
