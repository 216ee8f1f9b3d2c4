package dev.holdfast.bench.subject;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;

/** A lock that one thread acquires and releases. As an action it is acquired and released at once. */
public interface Gate extends Action {

    interface Held {
        void release() throws Exception;
    }

    Held acquire() throws Exception;

    /** Acquires it if it is available at once. */
    Optional<Held> tryAcquire();

    @Override
    default void run() throws Exception {
        acquire().release();
    }

    /**
     * Acquires it without a thread that waits, if the library can do that.
     *
     * @return completes with the object that the holder has to keep, or with null
     */
    default CompletionStage<?> acquireAsync() {
        throw new UnsupportedOperationException("no acquireAsync");
    }

    /** Waits for it, acquires and releases it, without a thread. */
    default CompletionStage<?> acquireAndReleaseAsync() {
        throw new UnsupportedOperationException("no acquireAndReleaseAsync");
    }

    /** A {@link Lock}, which other libraries implement. */
    class OfJava implements Gate {

        private final Lock lock;

        OfJava(Lock lock) {
            this.lock = lock;
        }

        @Override
        public Held acquire() {
            lock.lock();
            return lock::unlock;
        }

        @Override
        public Optional<Held> tryAcquire() {
            return lock.tryLock() ? Optional.of(lock::unlock) : Optional.empty();
        }

        /** Blocks, because the interface has nothing else. */
        @Override
        public CompletionStage<?> acquireAsync() {
            lock.lock();
            return CompletableFuture.completedFuture(null);
        }
    }
}
