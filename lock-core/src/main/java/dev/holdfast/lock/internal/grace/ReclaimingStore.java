package dev.holdfast.lock.internal.grace;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One client's view of a store {@linkplain LeaseStore#withGracePeriod with a grace period}.
 *
 * <p>Every acquisition, conversion and renewal, and every release that could grant to a waiter, checks the server atomically against the {@link KnownServers}.
 * With the default {@link GracePolicy}, only renewals do so all the time. While the client waits at that server, a request that could issue a grant is not executed, and fails with a {@link GraceWait}. A
 * release is executed, but grants to nobody.
 */
public interface ReclaimingStore extends LeaseStore {

    /**
     * A request to write a lost grant again.
     *
     * @param lease the TTL; zero only checks what the outcome would be, and writes nothing
     * @param grant the first grant number of the lease
     * @param lastGrant a larger number in the store shows that the lease may have ended
     * @param epoch {@link KnownServers#epoch()} before the lease's last confirmed request. Only a server of a later epoch reclaims it
     */
    record Reclaim(String name, OwnerId owner, Duration lease, long grant, long lastGrant, int epoch) {}

    /** The reply to a {@link Reclaim}. */
    enum Outcome {
        /** The lease has ended, or the server cannot rule that out. */
        LOST,
        /** The server had the lease already. */
        HELD,
        RECLAIMED,
        /** Reclaimed from holders with older grants, which were notified. */
        REPLACED
    }

    /** The names of the leases that a client would reclaim. */
    interface Holdings {

        /** {@return one in these slots, from the next slot that has any, in cyclic order; null if there is none} */
        @Nullable
        Subject nextIn(BitSet slots, int afterSlot);
    }

    /** {@return the servers that this view has met} */
    KnownServers servers();

    /** {@return one stage for each element, in their order} The whole need not be atomic. */
    List<CompletionStage<Outcome>> reclaimAll(List<Reclaim> reclaims);

    /** Identifies each primary, in the background. */
    void survey();

    /**
     * Checks the primaries against the known servers, in the background. With the default policy these are only the ones that have
     * replicas and any of the names.
     *
     * @return whether anything was sent
     */
    boolean probe(Holdings held);

    /** {@return the cluster slot of a name; 0 outside a cluster} */
    int slotOf(String name);

    /** {@return the store behind this view, for a request that cannot wait any longer} */
    LeaseStore unchecked();
}
