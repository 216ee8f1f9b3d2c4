/**
 * Locks, limits and single runs by annotations, for Spring.
 *
 * <p>{@link dev.holdfast.spring.Locked}, {@link dev.holdfast.spring.Permits}, {@link dev.holdfast.spring.RateLimited} and
 * {@link dev.holdfast.spring.RunOnce} stand on methods of beans, {@link dev.holdfast.spring.Idempotent} on those of web
 * controllers. {@link dev.holdfast.spring.LockTemplate} does the same for a block of code, and tells
 * whether the current thread holds a lock. {@link dev.holdfast.spring.ReactiveLockTemplate} locks a {@code Mono} or
 * {@code Flux}. Spring Boot sets all of them up; other applications import {@link
 * dev.holdfast.spring.HoldfastMethods} and declare a {@link dev.holdfast.Holdfast} bean.
 */
@NullMarked
package dev.holdfast.spring;

import org.jspecify.annotations.NullMarked;
