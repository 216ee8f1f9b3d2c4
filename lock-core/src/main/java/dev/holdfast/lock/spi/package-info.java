/**
 * What the locks need of a store and a clock. Applications pass a store on, and do not implement or wrap one. They also use
 * {@link dev.holdfast.lock.spi.Kind}, which says what a name stands for, such as a lock or a semaphore.
 *
 * <p>{@link dev.holdfast.lock.spi.LeaseStore} keeps the leases: in a Redis server, in memory, in a quorum of servers or
 * in a simulator. {@link dev.holdfast.lock.spi.TimeSource} is the only clock and timer that the lock engine uses.
 * {@link dev.holdfast.lock.spi.Check} checks arguments.
 *
 * <p>Nothing in this package depends on the public API above it, except for the exceptions that its methods fail with.
 */
@NullMarked
package dev.holdfast.lock.spi;

import org.jspecify.annotations.NullMarked;
