package dev.holdfast.lock.internal;

import dev.holdfast.lock.Occupancy;
import dev.holdfast.lock.Subject;

/** A visitor that also counts the permits of semaphores. */
public interface PermitVisitor extends Occupancy.Visitor {

    /** Reports the permits of one lease, or 0 for a waiter, with the semaphore's size in force. */
    void permits(Subject subject, int held, int size);
}
