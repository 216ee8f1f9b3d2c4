package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.LeaseStore;

/** A store whose names may be on several servers, which fail independently. */
public interface ShardedStore {

    /** {@return an id of the server that has this name at present} Does not block. */
    String shardOf(String name);

    /** {@return the shards of a store} Any other store has a single one. */
    static ShardedStore of(LeaseStore store) {
        return store instanceof ShardedStore sharded ? sharded : _ -> "";
    }
}
