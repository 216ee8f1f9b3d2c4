package dev.holdfast.lock.contract;

import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.LockLease;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The base of the read/write lock contracts. */
public abstract class SharedLockContract extends Contract {

    private @Nullable Peer bystander;

    final DistributedReadWriteLock lock(Peer peer) {
        return peer.readWriteLock(name, renewed());
    }

    /** A client that checks whether it can acquire, and releases at once. */
    private Peer bystander() {
        Peer known = bystander;
        return known != null ? known : (bystander = peer());
    }

    /** Acquires the read lock, which must be possible. */
    final LockLease read(Peer peer) {
        return lock(peer).readLock().tryAcquire().orElseThrow(() -> new AssertionError("it cannot be read"));
    }

    /** Acquires the write lock, which must be free. */
    final LockLease write(Peer peer) {
        return lock(peer).writeLock().tryAcquire().orElseThrow(() -> new AssertionError("it is not free"));
    }

    final boolean mayRead() {
        return lock(bystander()).readLock().tryAcquire().map(LockLease::release).isPresent();
    }

    final boolean mayWrite() {
        return lock(bystander())
                .writeLock()
                .tryAcquire()
                .map(LockLease::release)
                .isPresent();
    }

    final CompletionStage<LockLease> queueToRead(Peer peer) {
        return queued(peer, lock(peer).readLock().acquireAsync());
    }

    final CompletionStage<LockLease> queueToWrite(Peer peer) {
        return queued(peer, lock(peer).writeLock().acquireAsync());
    }

    /** Waits until the request is in the store's queue, provided that its client was not there before. */
    private CompletionStage<LockLease> queued(Peer peer, CompletionStage<LockLease> waiter) {
        awaitFirstAnswer(peer);
        fixture.passes(leases(0.02));
        return waiter;
    }
}
