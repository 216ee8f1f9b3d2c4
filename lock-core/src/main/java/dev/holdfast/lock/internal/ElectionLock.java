package dev.holdfast.lock.internal;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A lock that the candidates of an election can request. They stand by, so metrics count no wait. */
public interface ElectionLock {

    /** As {@code tryAcquire(wait)}, for a candidate. */
    Optional<Lease> campaign(Duration wait) throws InterruptedException;

    /** One with fencing tokens. */
    interface Fenced extends ElectionLock {

        /** As {@code acquireAsync()}, for a candidate. */
        CompletionStage<LockLease> campaignAsync();
    }
}
