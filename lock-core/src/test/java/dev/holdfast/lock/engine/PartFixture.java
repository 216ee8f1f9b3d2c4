package dev.holdfast.lock.engine;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.spi.Mode;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;

/** For tests of the engine's parts: a client's services on an in-memory store, in virtual time. */
abstract class PartFixture {

    static final String NAME = "name";
    static final Duration LEASE = Duration.ofSeconds(30);

    final VirtualTime time = new VirtualTime();
    final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    final Locks locks = Locks.builder(store).time(time).callbacks(Runnable::run).build();
    final Services services = EngineAccess.client(locks).services;

    OwnerId newOwner() {
        return services.owners.next(NAME, Mode.LOCK, LeaseOptions.defaults());
    }

    Reply acquire(OwnerId owner) {
        return Futures.join(store.acquire(NAME, owner, LEASE, false));
    }

    boolean holds(OwnerId owner) {
        return Futures.join(store.renew(NAME, owner, LEASE));
    }
}
