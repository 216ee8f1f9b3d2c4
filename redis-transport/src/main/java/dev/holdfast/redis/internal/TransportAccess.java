package dev.holdfast.redis.internal;

import org.jspecify.annotations.Nullable;

/**
 * Gives access to what is inside a {@code ForwardingTransport}, which is not API (the friend accessor pattern). Naming that type here would
 * create a package cycle.
 */
public final class TransportAccess {

    /** Implemented by {@code ForwardingTransport}. The methods are those of {@link TransportAccess}. */
    public interface Friend {

        Object innermost(Object transport);

        String keyPrefix(Object transport);
    }

    /** Null as long as no wrapper exists. */
    private static volatile @Nullable Friend friend;

    private TransportAccess() {}

    /** Called once, when {@code ForwardingTransport} is initialized. */
    public static void register(Friend wrappers) {
        friend = wrappers;
    }

    /** {@return the transport without its wrappers} */
    public static Object innermost(Object transport) {
        Friend wrappers = friend;
        return wrappers == null ? transport : wrappers.innermost(transport);
    }

    /** {@return what the transport's namespaces put before each key, such as {@code staging:}; empty if nothing} */
    public static String keyPrefix(Object transport) {
        Friend wrappers = friend;
        return wrappers == null ? "" : wrappers.keyPrefix(transport);
    }
}
