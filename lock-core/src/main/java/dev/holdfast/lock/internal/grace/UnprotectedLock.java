package dev.holdfast.lock.internal.grace;

/** A lock that no grace period covers. */
public interface UnprotectedLock {

    /** {@return whether the application has set a positive grace period for the client of this lock} */
    boolean isGracePeriodSet();
}
