package dev.holdfast.cli;

import dev.holdfast.cli.show.Listing;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.inspect.Inspector;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.redis.RedisTransport;
import java.time.Duration;

/** The locks of a server, for the subcommands that look at them. */
final class LockStore implements AutoCloseable {

    /** Applications that are frozen do not answer; nobody wants to wait long for them. */
    private static final Duration ANSWERS = Duration.ofSeconds(1);

    private final RedisTransport transport;
    private final LeaseStore store;
    private final Locks locks;

    private LockStore(RedisTransport transport) {
        this.transport = transport;
        store = RedisLeaseStore.over(transport);
        locks = Locks.builder(store).patience(ANSWERS).application("holdfast").build();
    }

    static LockStore open(ServerOptions server) {
        return new LockStore(server.connect());
    }

    Inspector clients() {
        return locks.inspector();
    }

    void resize(String name, int size) {
        locks.semaphore(name, size).resize(size);
    }

    Listing listing() {
        return new Listing(store.inspector(), transport, clients());
    }

    @Override
    public void close() {
        locks.close();
        store.close();
        transport.close();
    }
}
