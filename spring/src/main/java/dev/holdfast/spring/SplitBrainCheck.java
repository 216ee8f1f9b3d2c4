package dev.holdfast.spring;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.EngineLease;
import java.time.Duration;
import java.util.List;

/**
 * The part of the lease check for locks that were granted in a detected split brain. They count as held, although the other side may
 * have granted them too. Thread-safe.
 */
final class SplitBrainCheck {

    private static final Duration NOW = Duration.ofMillis(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final List<? extends Lease> leases;

    /** The client's count at the last scan that found nothing, so that the commits under many locks do not each scan them. */
    private volatile long cleared;

    /** @param leases of one client; not empty */
    SplitBrainCheck(List<? extends Lease> leases) {
        this.leases = leases;
    }

    /** Whether {@link #passes} has anything to check. Does not block. */
    boolean isNeeded() {
        long cutOffs = leases.getFirst() instanceof EngineLease own ? own.cutOffsOfClient() : 0;
        if (cutOffs == cleared) return false;
        if (leases.stream().anyMatch(SplitBrainCheck::mayGetRival)) return true;
        cleared = cutOffs;
        return false;
    }

    /** Whether nobody else can hold the locks. In a partition, blocks until that heals or a lease ends. */
    boolean passes() {
        return leases.stream().filter(SplitBrainCheck::mayGetRival).allMatch(SplitBrainCheck::isConfirmed);
    }

    private static boolean mayGetRival(Lease lease) {
        return lease instanceof EngineLease own && own.mayGetRival();
    }

    /** Retries, because a short partition must not fail a commit whose lock survives it. */
    private static boolean isConfirmed(Lease lease) {
        while (lease.isHeld()) {
            try {
                lease.ensureRemaining(NOW);
                return true;
            } catch (LeaseLostException | IllegalStateException _) {
                return false;
            } catch (BackendUnavailableException | OutcomeUnknownException _) {
                if (!pause()) return false;
            }
        }
        return false;
    }

    private static boolean pause() {
        try {
            Thread.sleep(RETRY_DELAY);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
