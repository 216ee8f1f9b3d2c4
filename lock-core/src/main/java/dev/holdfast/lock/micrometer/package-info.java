/**
 * Micrometer metrics and traces of locks: {@link dev.holdfast.lock.micrometer.LockMeters} for metrics, {@link
 * dev.holdfast.lock.micrometer.LockObservations} for traces. Micrometer is an optional dependency: only packages with
 * this name use it.
 *
 * <pre>{@code
 * LockMeters meters = LockMeters.on(registry);
 * Locks locks = Locks.builder(store).listener(meters).build();
 * }</pre>
 *
 * <p>All meters are listed in {@code docs/operate/monitoring.md}, whose tables are generated from {@link
 * dev.holdfast.lock.micrometer.LockMeter}. Names of locks never become tags. A {@link
 * dev.holdfast.lock.micrometer.NameTagger} maps them to groups, and the number of groups is limited.
 */
@NullMarked
package dev.holdfast.lock.micrometer;

import org.jspecify.annotations.NullMarked;
