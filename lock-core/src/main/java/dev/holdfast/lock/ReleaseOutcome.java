package dev.holdfast.lock;

/** The outcome of a release: whether the lease was held until then. */
public enum ReleaseOutcome {
    /** The lease was held until the release. */
    RELEASED,
    /** The lease had expired before the release. Somebody else may have held the name since. */
    EXPIRED,
    /**
     * The store no longer knew the lease, although it had not expired: the store had lost its data, the key was
     * removed, or the client was closed.
     */
    LOST,
    /**
     * The store has not answered yet. The lease was held when the release began, and the release is retried in the
     * background.
     */
    UNKNOWN
}
