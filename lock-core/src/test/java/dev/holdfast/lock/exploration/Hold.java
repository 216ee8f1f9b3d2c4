package dev.holdfast.lock.exploration;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import java.util.concurrent.CompletableFuture;

/** The time for which a thread has a lease. */
final class Hold {

    final Worker worker;
    final LockLease lease;
    final long began;
    private final CompletableFuture<LossCause> lost;

    /** Since when the lease is over and its holder, who could be told, is not. Negative if that is not so. */
    private long untoldSince = -1;

    Hold(Worker worker, LockLease lease, long began) {
        this.worker = worker;
        this.lease = lease;
        this.began = began;
        this.lost = lease.whenLost().toCompletableFuture();
    }

    boolean isLost() {
        return lost.isDone();
    }

    /** Whether its thread could act now, and believe that it may. */
    boolean isBelieved() {
        return worker.process.canBelieve() && lease.isHeld();
    }

    /** Whether the lease was over before this moment, and its holder is not told although it runs. */
    boolean isLostInSilence(long now) {
        boolean silent = !lost.isDone() && worker.process.isAwake() && !lease.isHeld();
        if (!silent) untoldSince = -1;
        else if (untoldSince < 0) untoldSince = now;
        return silent && now > untoldSince + 1_000_000;
    }

    @Override
    public String toString() {
        return worker.toString();
    }
}
