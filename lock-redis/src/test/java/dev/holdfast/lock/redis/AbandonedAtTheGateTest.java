package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A caller gives up while its request is queued in the {@link AcquisitionGate}. */
class AbandonedAtTheGateTest extends GraceFixture {

    private final AtomicInteger orders = new AtomicInteger();
    private final CompletableFuture<Boolean> isBack = new CompletableFuture<>();
    private volatile boolean isDown = true;

    @Test
    void itsRequestIsNotSentAfterItsReleaseSoTheNextTryFindsTheLockFree() throws Exception {
        RedisServer server = opened(RedisServer.start());
        Locks locks = client(
                new Outage(opened(ClientLibrary.chosen().open(server.uri())).transport()));
        // The release of a long lease sends another command. Behind it the orders would be batched, and counted twice.
        locks.lock("warm").acquire().close();
        opened((AutoCloseable) () -> isBack.complete(true));
        stopClock();
        for (int i = 0; i < AcquisitionGate.SAMPLE; i++) {
            var _ = locks.lock("order-" + i, LONG).acquireAsync().thenCompose(LockLease::releaseAsync);
        }
        until(() -> orders.get() == AcquisitionGate.SAMPLE);
        isDown = false;
        until(() -> {
            skip(Duration.ofMillis(20));
            return orders.get() >= 2 * AcquisitionGate.SAMPLE;
        });

        locks.lock("job", LONG).acquireAsync().toCompletableFuture().cancel(false);
        CompletableFuture<Optional<LockLease>> next =
                locks.lock("job", LONG).tryAcquireAsync().toCompletableFuture();
        isBack.complete(true);
        assertThat(next.get()).isPresent();
        next.get().orElseThrow().close();
    }

    /** Fails the requests for orders, and then delays them. */
    private final class Outage extends ForwardingTransport {

        Outage(RedisTransport transport) {
            super(transport);
        }

        @Override
        protected RedisTransport node(RedisTransport node) {
            return node;
        }

        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            int steps = (int) keys.stream()
                    .filter(key -> key.contains("{order-") && key.endsWith(":lock"))
                    .count();
            if (steps == 0) return super.evalsha(script, keys, args);
            CompletionStage<List<String>> reply = isDown
                    ? CompletableFuture.failedFuture(BackendUnavailableException.transientFailure("down", null))
                    : isBack.thenCompose(now -> super.evalsha(script, keys, args));
            orders.addAndGet(steps);
            return reply;
        }
    }
}
