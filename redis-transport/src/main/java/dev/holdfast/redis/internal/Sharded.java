package dev.holdfast.redis.internal;

/** A transport that may have several primaries. Takes transports as objects: naming their type here would create a package cycle. */
public interface Sharded {

    /** {@return a name for the primary that has this key at present} Does not block. */
    String shardOf(String key);

    /** {@return the shards of a transport} One that is not sharded, and wraps no such transport, has a single one. */
    static Sharded of(Object transport) {
        return TransportAccess.innermost(transport) instanceof Sharded sharded ? sharded : key -> "";
    }
}
