package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.redis.testing.Invariant;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application that starts before its server does. */
@Timeout(120)
@Tag("long")
class LateServerTest {

    private final RedisServer server = RedisServer.start();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void whoNeedNotFailFastConnectsWhenTheServerIsUp() throws Exception {
        server.kill();
        assertThatThrownBy(() -> Holdfast.connect(server.uri())).isInstanceOf(BackendUnavailableException.class);
        try (Holdfast early = Holdfast.builder(server.uri())
                .failFast(false)
                .patience(Duration.ofMillis(200))
                .connect()) {
            assertThat(early.connectionStatus().connected()).isFalse();
            assertThat(early.connectionStatus().lastFailure())
                    .hasMessageContaining("not connected yet")
                    .hasMessageContaining("127.0.0.1:" + server.port());
            assertThatThrownBy(() -> early.lock("a").acquire())
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining("not connected yet");
            assertThatThrownBy(() -> early.counter("a").increment()).isInstanceOf(BackendUnavailableException.class);
            // That the server is too old for it is not known yet.
            assertThatThrownBy(() -> early.lock("a", onDisk()).acquire())
                    .isInstanceOf(BackendUnavailableException.class);
            server.restart();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> early.connectionStatus().connected());
            handsOver(early);
        }
    }

    @Test
    void whoIsPatientGetsTheLockWhenTheServerIsUp() throws Exception {
        server.kill();
        try (Holdfast early = Holdfast.builder(server.uri())
                .failFast(false)
                .patience(Duration.ofSeconds(60))
                .connect()) {
            CompletableFuture<LockLease> waiting =
                    early.lock("a").acquireAsync().toCompletableFuture();
            assertThat(waiting).isNotDone();
            server.restart();
            waiting.get(60, TimeUnit.SECONDS).close();
            handsOver(early);
        }
    }

    /** By a message, which the client subscribed to when there was nobody to subscribe at. */
    private void handsOver(Holdfast early) throws Exception {
        try (Holdfast other = Holdfast.connect(server.uri())) {
            DistributedLock lock = early.lock("b");
            Optional<LockLease> held = other.lock("b").tryAcquire(Duration.ofSeconds(20));
            CompletableFuture<LockLease> next = lock.acquireAsync().toCompletableFuture();
            Awaitility.await()
                    .until(() -> server.command("EXISTS", "holdfast:{b}:queue").equals("1"));
            held.orElseThrow().close();
            next.get(30, TimeUnit.SECONDS).close();
            assertThat(server.command("PUBSUB", "CHANNELS", "holdfast:client:*").lines())
                    .hasSize(2);
        }
    }

    @Test
    void aRefusalIsToldAtOnceAllTheSame() {
        server.config("requirepass", "secret");
        assertThatThrownBy(() -> Holdfast.builder(server.uri()).failFast(false).connect())
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("NOAUTH");
    }

    @Test
    void closingEndsTheTries() {
        server.kill();
        Holdfast early = Holdfast.builder(server.uri()).failFast(false).connect();
        early.close();
        assertThat(early.connectionStatus().lastFailure()).hasMessageContaining("closed");
        server.restart();
        BooleanSupplier alone = () -> server.command("CLIENT", "LIST").lines().count() == 1;
        Awaitility.await("the end of the restart's own connections").until(alone::getAsBoolean);
        // More than the longest pause between two tries.
        Invariant.holdsFor(Duration.ofMillis(1100), "no client", alone);
    }

    @Test
    void aQuorumNeedNotBeThereEither() {
        server.kill();
        try (HoldfastQuorum early = HoldfastQuorum.builder(server.uri(), "redis://127.0.0.1:1", "redis://127.0.0.1:2")
                .failFast(false)
                .patience(Duration.ofMillis(100))
                .connect()) {
            assertThat(early.connectionStatus().connected()).isFalse();
            assertThat(early.connectionStatus().lastFailure())
                    .hasMessageContaining("no majority")
                    .hasMessageContaining("127.0.0.1:2");
            assertThatThrownBy(() -> early.lock("a").acquire()).isInstanceOf(BackendUnavailableException.class);
        }
    }

    private static LeaseOptions onDisk() {
        return LeaseOptions.defaults().withDurability(Durability.onDisk(0, Duration.ofSeconds(1)));
    }
}
