package dev.holdfast.lock.spi;

/**
 * The permits of a semaphore at one moment.
 *
 * @param size how many permits the semaphore has
 * @param available how many permits a new caller could acquire at once: zero while others wait; negative while more are
 *     held than the semaphore has, after it has shrunk
 * @param waiting how many clients wait; a store may report 0 for a queue that nobody polls any more
 */
public record Permits(int size, int available, int waiting) {}
