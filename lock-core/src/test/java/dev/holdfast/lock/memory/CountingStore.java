package dev.holdfast.lock.memory;

import dev.holdfast.lock.spi.TimeSource;
import java.util.function.Predicate;

/** Opens a store in memory that may be wrong about who listens, for tests in other packages. */
public final class CountingStore {

    private CountingStore() {}

    /**
     * Creates the store.
     *
     * @param listens whether somebody seems to listen for the client with this id; messages are sent all the same
     */
    public static InMemoryLeaseStore of(TimeSource clock, Predicate<String> listens) {
        return new InMemoryLeaseStore(clock, listens);
    }
}
