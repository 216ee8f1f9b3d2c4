package dev.holdfast.redis.internal;

import java.util.function.UnaryOperator;

/** A transport that may have several primaries. Takes transports as objects: naming their type here would create a package cycle. */
public interface Sharded {

    /** {@return a name for the primary that has this key at present} Does not block. */
    String shardOf(String key);

    /** {@return the shards of a transport} One that is not sharded, and wraps no such transport, has a single one. */
    static Sharded of(Object transport) {
        Object innermost = Wrappers.unwrap.apply(transport);
        return innermost instanceof Sharded sharded ? sharded : key -> "";
    }

    /** Gives access to the delegate of a {@code ForwardingTransport}, which is not API (the friend accessor pattern). */
    final class Wrappers {

        private static volatile UnaryOperator<Object> unwrap = UnaryOperator.identity();

        private Wrappers() {}

        /** Called once, when {@code ForwardingTransport} is initialized. */
        public static void register(UnaryOperator<Object> innermost) {
            unwrap = innermost;
        }
    }
}
