/** The store of the locks in Redis. Its scripts run over a {@link dev.holdfast.redis.RedisTransport}. */
module dev.holdfast.lock.redis {
    requires static transitive org.jspecify;
    requires transitive dev.holdfast.lock;
    requires transitive dev.holdfast.redis;

    exports dev.holdfast.lock.redis;

    // The script loader reads the .lua files beside the store.
    opens dev.holdfast.lock.redis to
            dev.holdfast.redis;
}
