package dev.holdfast.redis.redisson;

import org.redisson.client.RedisClient;

/** Supplies the Redisson client for the server to connect to. */
interface Server {

    /**
     * Returns a client with the application's credentials and options.
     *
     * @throws dev.holdfast.lock.BackendUnavailableException if there is no such server at the moment
     */
    RedisClient client();

    /** Whether the application has shut its client down. */
    boolean isShutDown();
}
