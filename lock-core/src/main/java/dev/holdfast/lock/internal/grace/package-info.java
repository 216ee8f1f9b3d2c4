/**
 * The grace period, as in NFS (RFC 7530, 9.6.2) and Chubby: after Redis may have lost locks, their holders come first. Not exported.
 *
 * <ol>
 *   <li>A client has one of two {@link GracePolicy policies}, and uses its store through a {@link ReclaimingStore}. An {@link
 *       UnprotectedLock} has none.
 *   <li>A checked request lists the {@link KnownServers}. Any other server does not execute it, and replies with its identity and {@link
 *       Shard}. Holders also probe once a second.
 *   <li>If that server has replaced another, a new epoch begins, and the client reclaims its leases there at once.
 *   <li>For one period, its requests that could issue a grant fail with a {@link GraceWait}, and the engine repeats them afterwards. A try
 *       yields to other clients meanwhile ({@code PausedTry}). The default's wait is called the pause: it counts towards no timeout.
 * </ol>
 *
 * <p>The engine's side begins at {@code GracePeriod}, and the Redis store's at {@code ServerCheck}.
 */
@NullMarked
package dev.holdfast.lock.internal.grace;

import org.jspecify.annotations.NullMarked;
