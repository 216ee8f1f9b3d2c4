package dev.holdfast.redis.connection;

import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.internal.IgnoredKeyMapping;

/** Marks a transport whose client maps its own keys, so that stores refuse it without a namespace. */
public final class MappedClientTransport extends ForwardingTransport implements IgnoredKeyMapping {

    private final String setting;

    public MappedClientTransport(RedisTransport delegate, String setting) {
        super(delegate);
        this.setting = setting;
    }

    @Override
    public String setting() {
        return setting;
    }

    @Override
    protected RedisTransport node(RedisTransport node) {
        return node;
    }
}
