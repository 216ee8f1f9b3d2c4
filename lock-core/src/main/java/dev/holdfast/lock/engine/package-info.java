/**
 * The lock engine between the public API and the {@link dev.holdfast.lock.spi.LeaseStore}. Not exported.
 *
 * <p>The way of a call, to read in this order:
 *
 * <ol>
 *   <li>{@code NamedLock}: the lock that the application has
 *   <li>{@code AcquireRequest}: one caller's request, and how the caller waits for it
 *   <li>{@code LockClient}: the names in use, and {@code Services}, which they share
 *   <li>{@code LocalResource}: one name, with all that this process requests and holds of it
 *   <li>{@code AcquireAttempt}: what the store was asked and has answered
 *   <li>{@code StoreLease}: what the store has granted, and its renewal
 *   <li>{@code Hold}: one caller's share of that, and {@code LeaseHandle}, the object that the caller gets
 *   <li>{@code RetryingRelease}: the end
 * </ol>
 */
@NullMarked
package dev.holdfast.lock.engine;

import org.jspecify.annotations.NullMarked;
