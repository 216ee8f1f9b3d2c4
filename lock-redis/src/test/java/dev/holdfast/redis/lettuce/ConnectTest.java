package dev.holdfast.redis.lettuce;

import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.Ports;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connecting, and the messages if it fails. */
@Timeout(60)
@SuppressWarnings("try") // connections that only have to be there
@Tag("long")
class ConnectTest {

    private static final Duration LEASE = Duration.ofSeconds(20);
    private static final String CANARY = "canary-7f3a";

    private final RedisServer server = RedisServer.shared();
    private final OwnerId a = new OwnerId("a", 1, Duration.ofSeconds(3));

    @Test
    void aConnectionHasItsConfiguredName() {
        try (LettuceTransport transport =
                LettuceTransport.builder(server.uri()).connectionName("billing").connect()) {
            assertThat(server.command("CLIENT", "LIST")).contains("name=billing");
        }
    }

    @Test
    void closingEndsTheConnectionsButNotTheApplicationsClient() {
        RedisURI named = RedisURI.create(server.uri());
        named.setClientName("closing");
        RedisClient client = RedisClient.create(named);
        LettuceTransport transport = LettuceTransport.of(client);
        Subscription subscription = transport.subscribe("news", message -> {}, () -> {});
        assertThat(server.command("CLIENT", "LIST").lines())
                .filteredOn(line -> line.contains("name=closing"))
                .hasSize(2);
        transport.close();
        subscription.close();
        Awaitility.await().until(() -> !server.command("CLIENT", "LIST").contains("name=closing"));
        assertThat(client.connect().sync().ping()).isEqualTo("PONG");
        client.shutdown();
    }

    @Test
    void aClosedPortIsReportedAtOnce() {
        RedisServer gone = RedisServer.start();
        gone.close();
        BackendUnavailableException e = refusal(() -> LettuceTransport.builder(gone.uri())
                .connectTimeout(Duration.ofSeconds(30))
                .connect());
        assertThat(e.isTransient()).isTrue();
        assertThat(e)
                .hasMessageContaining("cannot connect to 127.0.0.1:" + gone.port())
                .hasMessageContaining("refused");
    }

    @Test
    void connectingToASilentServerTimesOut() {
        FaultProxy proxy = new FaultProxy(server);
        proxy.blackhole();
        BackendUnavailableException e = refusal(() -> LettuceTransport.builder(proxy.uri())
                .connectTimeout(Duration.ofMillis(300))
                .connect());
        assertThat(e.isTransient()).isTrue();
        assertThat(e).hasMessageContaining("cannot connect to 127.0.0.1:");
        // While classes are still loading, Lettuce may give up first, without naming the timeout.
        assertThat(e).hasMessageFindingMatch("300 ms|Unable to connect");
        proxy.close();
    }

    @Test
    void aMissingClassIsReportedAtOnce() {
        ConnectAttempt attempt = ConnectAttempt.now("here", Duration.ofMinutes(1), failure -> null);
        BackendUnavailableException e = refusal(() -> attempt.open(
                () -> {
                    throw new NoClassDefFoundError("io/netty/Missing");
                },
                late -> {}));
        assertThat(e.isTransient()).isFalse();
        assertThat(e)
                .hasMessageStartingWith("cannot connect to here: java.lang.NoClassDefFoundError: io/netty/Missing");
    }

    @Test
    void allStepsOfAnAttemptShareItsTimeout() {
        ConnectAttempt spent = ConnectAttempt.startedAt(
                TimeSource.system().nanos() - Duration.ofMinutes(2).toNanos(),
                "here",
                Duration.ofMinutes(1),
                failure -> null);
        assertThat(refusal(() -> spent.await(new CompletableFuture<>(), "no use")))
                .hasMessageContaining("no answer within 60 s");
        assertThat(spent.await(CompletableFuture.completedFuture("there"), "no use"))
                .isEqualTo("there");
        assertThat(spent.restarted().remaining()).isPositive();
    }

    @Test
    void aHostThatCannotBeResolvedIsReportedByName() {
        assertThat(refusal(() -> LettuceTransport.connect("redis://" + Ports.NO_HOST)))
                .hasMessageContaining(Ports.NO_HOST);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:x",
                "http://localhost",
                "redis://",
                "redis://user:" + CANARY + "@:x",
                "redis//" + CANARY,
                "redis://u:" + CANARY + "#x@localhost",
                "redis://u:a/" + CANARY + "@localhost",
                "redis://u:" + CANARY + "\n@localhost",
                " "
            })
    void whatIsNoUriIsRefusedWithoutBeingRepeated(String uri) {
        Throwable failure = catchThrowable(() -> LettuceTransport.builder(uri).connect());
        assertThat(failure).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("uri");
        assertThat(trace(failure)).doesNotContain(CANARY);
    }

    @Test
    void invalidSettingsAreRejectedByName() {
        LettuceTransport.Builder builder = LettuceTransport.builder(server.uri());
        assertThatThrownBy(() -> builder.commandTimeout(Duration.ZERO)).hasMessageContaining("commandTimeout");
        assertThatThrownBy(() -> builder.commandTimeout(Duration.ofHours(1))).hasMessageContaining("commandTimeout");
        assertThatThrownBy(() -> builder.connectTimeout(Duration.ofMillis(-1))).hasMessageContaining("connectTimeout");
        assertThatThrownBy(() -> builder.connectionName("a b")).hasMessageContaining("connectionName");
        assertThatThrownBy(() -> builder.connectionName("")).hasMessageContaining("connectionName");
    }

    @Test
    void aMissingOrWrongPasswordIsReported() {
        RedisServer guarded = RedisServer.start("--requirepass", "right");
        try {
            BackendUnavailableException without = refusal(() -> LettuceTransport.connect(guarded.uri()));
            assertThat(without.isTransient()).isFalse();
            assertThat(without).hasMessageContaining("NOAUTH");
            BackendUnavailableException wrong = refusal(() -> LettuceTransport.connect(guarded.uri("default", CANARY)));
            assertThat(wrong.isTransient()).isFalse();
            assertThat(wrong).hasMessageContaining("WRONGPASS");
            assertThat(trace(wrong)).doesNotContain(CANARY);
            try (LettuceTransport right = LettuceTransport.connect(guarded.uri("default", "right"))) {
                assertThat(granted(RedisLeaseStore.over(right).acquire("job", a, LEASE, true)))
                        .isPositive();
            }
        } finally {
            guarded.close();
        }
    }

    private static BackendUnavailableException refusal(ThrowingCallable call) {
        return catchThrowableOfType(BackendUnavailableException.class, call);
    }

    private static String trace(Throwable failure) {
        if (failure == null) return "";
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    private static long granted(CompletionStage<Reply> reply) {
        return ((Reply.Granted) join(reply)).grant();
    }
}
