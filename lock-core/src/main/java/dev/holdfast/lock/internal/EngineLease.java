package dev.holdfast.lock.internal;

import dev.holdfast.lock.ReleaseOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What other modules of this library can do with the lease of a lock, beyond what applications can. */
public interface EngineLease {

    /**
     * Releases as {@link dev.holdfast.lock.Lease#release()} does, but the name stays taken for this time from now on, in
     * place of the minimum hold.
     *
     * @param rest zero to free the name at once
     */
    ReleaseOutcome releaseAfter(Duration rest);

    /**
     * The SHA-1 of each owner id that the store may have, in lower-case hexadecimal digits and separated by spaces. Present for
     * leases that may be retained: they use the numbers of several grants, so that the store's last number is not always that
     * of their own. The id itself is a secret, because whoever knows it can release the lock.
     */
    Optional<String> ownerDigest();

    /**
     * If the client is closed while this lease is held, it releases the lease only after this stage has completed. For a
     * holder whose work stops on another thread than that of {@code whenLost()}.
     */
    void delayReleaseOnClose(CompletableFuture<?> stopped);
}
