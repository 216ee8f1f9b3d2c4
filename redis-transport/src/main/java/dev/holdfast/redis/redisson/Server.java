package dev.holdfast.redis.redisson;

import java.util.concurrent.CompletionStage;
import org.redisson.client.RedisClient;

/** Supplies the Redisson client for the server to connect to. */
interface Server {

    /**
     * Completes with a client that has the application's credentials and options.
     *
     * @throws dev.holdfast.lock.BackendUnavailableException if there is no such server at the moment
     */
    CompletionStage<RedisClient> locate();

    /** Whether the application has shut its client down. */
    boolean isShutDown();
}
