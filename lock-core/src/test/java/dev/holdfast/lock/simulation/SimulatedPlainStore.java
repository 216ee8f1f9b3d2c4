package dev.holdfast.lock.simulation;

import dev.holdfast.lock.internal.PlainLeaseStore;
import dev.holdfast.lock.spi.Copies;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The view for plain locks, over the same connection. A run that uses it has no other locks, so they share the server's names. */
final class SimulatedPlainStore extends PlainLeaseStore {

    private final SimulatedNetwork network;

    SimulatedPlainStore(SimulatedNetwork network) {
        this.network = network;
    }

    @Override
    protected CompletionStage<Boolean> setIfAbsent(String key, OwnerId owner, Duration lease) {
        return network.setIfAbsent(key, owner, lease);
    }

    @Override
    protected CompletionStage<Boolean> exists(String key) {
        throw new AssertionError("no caller inspects a plain lock");
    }

    @Override
    public void logKey(String key) {
        network.logCall("logKey ", key);
    }

    @Override
    public CompletionStage<Boolean> renew(String key, OwnerId owner, Duration lease) {
        return network.renew(key, owner, lease);
    }

    @Override
    public CompletionStage<Boolean> leave(String key, OwnerId owner) {
        return network.leave(key, owner);
    }

    @Override
    public CompletionStage<Boolean> leaveAfter(String key, OwnerId owner, Duration delay) {
        return network.leaveAfter(key, owner, delay);
    }

    @Override
    public CompletionStage<Optional<Copies>> secure(
            String key, OwnerId owner, Duration lease, Copies wanted, Duration timeout) {
        return network.secure(key, owner, lease, wanted, timeout);
    }

    @Override
    public void mustOffer(Copies wanted) {
        network.mustOffer(wanted);
    }

    @Override
    public void close() {}
}
