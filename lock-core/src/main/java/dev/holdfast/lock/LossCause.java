package dev.holdfast.lock;

/** Why a lease ended before it was released. */
public enum LossCause {
    /** The lease was not renewed in time: the store was unreachable, the process was paused, or renewal had ended. */
    EXPIRED,
    /** The store reported another holder, or none: it had lost its data, the key was removed, or a later holder has reclaimed it. */
    REFUSED,
    /**
     * Somebody took the lease away with {@link dev.holdfast.lock.inspect.Inspector#forceRelease}. If the message about
     * that is lost, the cause is {@link #REFUSED} at the next renewal, or {@link #EXPIRED}. Also the cause for a lease
     * that was held when its client was {@linkplain Locks#close() closed}.
     */
    REVOKED
}
