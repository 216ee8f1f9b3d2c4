package dev.holdfast.redis.redisson;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.Address;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.redisson.client.RedisClient;

/**
 * A primary that Sentinels announce by its host name. The name is resolved for each connection, because a restarted pod has a new IP
 * address. If DNS fails or is slow, the last address is used: Redisson's own connections do not depend on DNS either.
 */
final class NamedServer implements Server {

    private static final Duration DNS_WAIT = Duration.ofMillis(250);

    private final Primary primary;
    private final Address announced;
    private volatile @Nullable Address lastResolved;

    NamedServer(Primary primary, Address announced) {
        this.primary = primary;
        this.announced = announced;
    }

    Address announced() {
        return announced;
    }

    @Override
    public CompletionStage<RedisClient> locate() {
        return resolve()
                .thenCompose(address -> primary.at(address, announced.host()).locate());
    }

    private CompletionStage<Address> resolve() {
        CompletableFuture<Address> result = new CompletableFuture<>();
        // The first lookup has a limit too: Redisson never completes it if a NAT mapper returns an unknown name.
        Duration limit = lastResolved == null ? RedissonTransport.CONNECT_TIMEOUT : DNS_WAIT;
        Subscription timer = TimeSource.system()
                .schedule(
                        limit.toNanos(),
                        () -> useLast(result, new TimeoutException("cannot resolve " + announced.host() + " in time")));
        CompletionStage<Address> lookup = Futures.ask(() -> primary.resolve(announced));
        lookup.whenComplete((address, failure) -> {
            timer.close();
            if (failure != null) {
                useLast(result, failure);
            } else {
                lastResolved = address;
                result.complete(address);
            }
        });
        return result;
    }

    private void useLast(CompletableFuture<Address> result, Throwable failure) {
        Address last = lastResolved;
        if (last != null) result.complete(last);
        else result.completeExceptionally(failure);
    }

    @Override
    public boolean isShutDown() {
        return primary.isShutDown();
    }
}
