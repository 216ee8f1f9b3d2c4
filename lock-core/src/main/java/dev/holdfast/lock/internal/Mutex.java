package dev.holdfast.lock.internal;

import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock for short critical sections, which an event loop may wait for. BlockHound allows that wait, so a lock that is held
 * during I/O or the application's work must be a plain {@link ReentrantLock}.
 */
public final class Mutex extends ReentrantLock {

    private static final long serialVersionUID = 1;

    /** Creates an unfair lock. */
    public Mutex() {}

    /** Overridden because BlockHound allows blocking by class and method name. */
    @Override
    public void lock() {
        super.lock();
    }
}
