package dev.holdfast.redis.jedis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.testing.FailingTime.InjectedError;
import dev.holdfast.redis.Credentials;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.testing.RedisServer;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.util.RedisOutputStream;

/** An {@link Error} on the threads that read and write costs one connection at most. */
@Timeout(60)
class JedisErrorTest {

    private final RedisServer server = RedisServer.shared();
    private final CompletableFuture<Boolean> sent = new CompletableFuture<>();

    private Wire connect() {
        return new Wire(
                new Address(server.host(), server.port()),
                DefaultJedisClientConfig.builder().build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"received", "broken", "opened"})
    void theReadingThreadOutlivesAnErrorOfItsReader(String failing) {
        AtomicBoolean thrown = new AtomicBoolean();
        CompletableFuture<Boolean> readAgain = new CompletableFuture<>();
        ReconnectingWire wire = new ReconnectingWire(this::connect, new ReconnectingWire.Reader() {
            private void enter(String method) {
                if (method.equals(failing) && !thrown.getAndSet(true)) throw new InjectedError();
            }

            @Override
            public void opened(Wire wire, boolean again) {
                if (!again) return;
                enter("opened");
                wire.send(List.of("PING"));
            }

            @Override
            public void received(@Nullable Object reply) {
                enter("received");
                readAgain.complete(thrown.get());
            }

            @Override
            public CompletionStage<?> logIn(Credentials credentials) {
                throw new AssertionError("there are no credentials");
            }

            @Override
            public void broken(Throwable cause) {
                enter("broken");
            }
        });
        try {
            wire.start();
            wire.drop();
            assertThat(readAgain).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
        } finally {
            wire.close();
        }
    }

    @Test
    void aConnectionIsReplacedIfItsLoginCannotBeWatched() throws Exception {
        Wire first = connect();
        set(first, Wire.class, "renewal", (Function<Object, Object>) logIn -> {
            sent.join();
            throw new InjectedError();
        });
        assertReplaced(first);
    }

    @Test
    void aConnectionIsReplacedIfAFlushThrows() throws Exception {
        Wire first = connect();
        set(first, Connection.class, "outputStream", new RedisOutputStream(new OutputStream() {
            @Override
            public void write(int value) {
                throw new InjectedError();
            }
        }));
        assertReplaced(first);
    }

    /** Its callers are handlers of other errors. */
    @Test
    void cuttingAConnectionThrowsNothingOnAFullHeap() throws Exception {
        try (Wire wire = connect()) {
            set(wire, Wire.class, "socket", new Socket() {
                @Override
                public synchronized void close() {
                    throw new OutOfMemoryError("Java heap space");
                }
            });
            // JUnit would end the whole run on an OutOfMemoryError.
            assertThat(CompletableFuture.runAsync(wire::cut, Runnable::run)).isCompleted();
        }
    }

    private void assertReplaced(Wire first) {
        AtomicInteger opened = new AtomicInteger();
        JedisCommands commands = new JedisCommands(
                new Address("127.0.0.1", server.port()),
                () -> opened.getAndIncrement() == 0 ? first : connect(),
                Duration.ofMinutes(1),
                ServerErrors::classify,
                extra -> new CompletableFuture<>());
        try {
            CompletableFuture<?> lost = commands.command(List.of("PING")).toCompletableFuture();
            sent.complete(true);
            await().atMost(Duration.ofSeconds(20)).until(lost::isCompletedExceptionally);
            await().atMost(Duration.ofSeconds(30)).until(() -> opened.get() > 1 && commands.isUp());
            assertThat(commands.command(List.of("PING"))).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            commands.close();
        }
    }

    private static void set(Wire wire, Class<?> owner, String name, Object value) throws ReflectiveOperationException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        field.set(wire, value);
    }
}
