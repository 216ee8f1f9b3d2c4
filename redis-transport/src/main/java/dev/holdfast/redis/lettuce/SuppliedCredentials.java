package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.spi.Check;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.redis.Credentials;
import dev.holdfast.redis.connection.CredentialsSource;
import io.lettuce.core.RedisCredentials;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Credentials from the application, as Lettuce wants them. */
final class SuppliedCredentials {

    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private final CredentialsSource source;

    SuppliedCredentials(Supplier<Credentials> supplier) {
        source = new CredentialsSource(() -> Check.notNull("credentials", supplier.get()));
    }

    /**
     * For a connect. A failure returns to the event loop that has asked. On another thread, Lettuce's report of the cause races with
     * its closing of the channel, and may lose to "Connection closed prematurely".
     */
    CompletableFuture<RedisCredentials> askAsync() {
        Executor loop = ThreadExecutorMap.currentExecutor();
        CompletableFuture<RedisCredentials> credentials = source.askAsync().thenApply(SuppliedCredentials::forLettuce);
        return loop == null
                ? credentials
                : credentials.exceptionallyComposeAsync(CompletableFuture::failedFuture, loop);
    }

    /** For an open connection. Lettuce logs an error if the server refuses them. */
    Subscription whenChanged(Consumer<RedisCredentials> logIn) {
        return source.keepLoggedIn(null, latest -> {
            logIn.accept(forLettuce(latest));
            return DONE;
        });
    }

    private static RedisCredentials forLettuce(Credentials credentials) {
        return RedisCredentials.just(credentials.user(), credentials.password());
    }
}
