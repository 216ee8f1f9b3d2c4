package dev.holdfast.redis;

import static dev.holdfast.redis.testing.Stages.failure;
import static dev.holdfast.redis.testing.Stages.join;
import static dev.holdfast.redis.testing.Stages.outcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.spi.Copies;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.redis.testing.ClientLibrary.Application;
import dev.holdfast.redis.testing.RedisServer;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What every {@link RedisTransport} promises, whatever its client library and topology. {@link TransportContracts} runs it on
 * real servers; {@link TransportFaultTest} adds the faults that need a proxy.
 */
@Timeout(120)
abstract class TransportContract {

    /** Longer than any stall of a busy machine: no test here waits for a command to time out. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);

    private static final Script COUNT = Script.of("count", "return {redis.call('INCR', KEYS[1]), ARGV[1]}");
    private static final Script ECHO = Script.of("echo", "return {KEYS[1], unpack(ARGV)}");
    private static final List<String> KEY = List.of("count");

    private RedisServer server;
    private RedisTransport transport;

    /** The server that executes all scripts. */
    abstract RedisServer server();

    /** An application whose client leads to that server. */
    abstract Application application();

    @BeforeEach
    void connect() {
        server = server();
        server.command("FLUSHALL");
        transport = transportOf(application());
    }

    @AfterEach
    void close() {
        transport.close();
    }

    /** Waits for the condition. At a failover a Sentinel closes all connections, including those of the test. */
    static void eventually(Callable<Boolean> condition) {
        patiently().ignoreException(UncheckedIOException.class).until(condition);
    }

    /** On a busy machine the first connection of a JVM may exceed the connect timeout. */
    static RedisTransport transportOf(Application application) {
        return patiently()
                .ignoreException(BackendUnavailableException.class)
                .until(() -> application.transport(COMMAND_TIMEOUT), Objects::nonNull);
    }

    private static ConditionFactory patiently() {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1));
    }

    private CompletionStage<List<String>> count() {
        return transport.eval(COUNT, KEY, List.of("1"));
    }

    private void awaitBlocked(String command) {
        eventually(() -> server.command("CLIENT", "LIST")
                .lines()
                .anyMatch(client -> client.contains(" flags=b ") && client.contains(" cmd=" + command + " ")));
    }

    private void awaitReconnect() {
        eventually(() -> outcome(transport.eval(ECHO, KEY, List.of())) == null);
    }

    @Test
    void keysAndArgumentsComeBackUnchanged() {
        List<String> args = List.of("", " ", "\r\n-ERR x\r\n", "größe \uD83D\uDD12", "007", "x".repeat(100_000));
        List<String> expected = new ArrayList<>(List.of("{ключ} a"));
        expected.addAll(args);
        assertThat(join(transport.eval(ECHO, expected.subList(0, 1), args))).isEqualTo(expected);
    }

    @Test
    void integersAndNestedListsBecomeFlatText() {
        Script nested = Script.of("nested", "return {-1, {9007199254740991, {'a'}}, {}, 'b'}");
        assertThat(join(transport.eval(nested, KEY, List.of()))).containsExactly("-1", "9007199254740991", "a", "b");
    }

    @Test
    void anUnknownDigestIsReportedAndTheTextTeachesIt() {
        server.command("SCRIPT", "FLUSH");
        assertThat(failure(transport.evalsha(COUNT, KEY, List.of("1")))).isInstanceOf(ScriptMissingException.class);
        assertThat(join(count())).containsExactly("1", "1");
        assertThat(join(transport.evalsha(COUNT, KEY, List.of("2")))).containsExactly("2", "2");
    }

    @Test
    void aScriptThatFailsAfterAWriteHasAnUnknownOutcomeAndRunsOnce() {
        Script failing = Script.of("failing", "redis.call('INCR', KEYS[1]) return redis.error_reply('ERR try again')");
        assertThat(failure(transport.eval(failing, KEY, List.of()))).isInstanceOf(OutcomeUnknownException.class);
        assertThat(join(count())).startsWith("2");
    }

    @Test
    void aRefusedScriptIsNotExecutedLater() {
        server.config("maxmemory", "1");
        try {
            assertThat(failure(count()))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining("OOM");
        } finally {
            server.config("maxmemory", "0");
        }
        assertThat(join(count())).startsWith("1");
    }

    @Test
    void commandsOfManyThreadsGetTheirOwnReplies() {
        List<CompletableFuture<List<String>>> replies = IntStream.range(0, 400)
                .parallel()
                .mapToObj(i -> transport.eval(COUNT, KEY, List.of("" + i)).toCompletableFuture())
                .toList();
        for (int i = 0; i < replies.size(); i++)
            assertThat(join(replies.get(i))).endsWith("" + i);
        assertThat(server.command("GET", "count")).isEqualTo("400");
    }

    @Test
    void aCommandInFlightIsNotRepeatedAfterItsConnectionWasKilled() {
        server.command("CLIENT", "PAUSE", "60000", "WRITE");
        CompletionStage<?> inFlight;
        try {
            inFlight = count();
            awaitBlocked("eval");
            server.command("CLIENT", "KILL", "TYPE", "normal");
        } finally {
            server.command("CLIENT", "UNPAUSE");
        }
        assertThat(failure(inFlight)).isInstanceOf(OutcomeUnknownException.class);
        awaitReconnect();
        assertThat(join(count())).startsWith("1");
    }

    @Test
    void noCallerBlocksWhileTheServerReadsNothing() {
        Script size = Script.of("size", "return {#ARGV[1]}");
        List<String> large = List.of("x".repeat(2_000_000));
        List<CompletionStage<List<String>>> sent;
        server.freeze();
        try {
            sent = join(CompletableFuture.supplyAsync(() -> IntStream.range(0, 8)
                    .mapToObj(i -> transport.eval(size, KEY, large))
                    .toList()));
        } finally {
            server.thaw();
        }
        for (CompletionStage<List<String>> each : sent) assertThat(join(each)).containsExactly("2000000");
    }

    @Test
    void aWaitForReplicasDelaysNoOtherCommand() {
        CompletableFuture<Waited> waiting = transport
                .evalThenWait(COUNT, KEY, List.of("1"), new Copies(5, false), Duration.ofMinutes(5))
                .toCompletableFuture();
        awaitBlocked("wait");
        assertThat(join(count())).startsWith("2");
        assertThat(waiting).isNotDone();
        server.command("CLIENT", "KILL", "TYPE", "normal");
        assertThat(failure(waiting)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aWaitReturnsTheReplyAndTheCopiesThatWereReached() {
        Waited waited =
                join(transport.evalThenWait(COUNT, KEY, List.of("7"), new Copies(5, false), Duration.ofMillis(10)));
        assertThat(waited).isEqualTo(new Waited(List.of("1", "7"), new Copies(0, false)));
    }

    @Test
    void messagesArriveInOrderUntilTheSubscriptionIsClosed() {
        List<String> heard = new CopyOnWriteArrayList<>();
        Subscription subscription = transport.subscribe("news", heard::add, () -> {});
        List<String> sent = IntStream.range(0, 20).mapToObj(i -> "größe " + i).toList();
        for (String message : sent) server.command("PUBLISH", "news", message);
        eventually(() -> heard.size() >= sent.size());
        subscription.close();
        eventually(() -> server.command("PUBLISH", "news", "late").equals("0"));
        assertThat(heard).isEqualTo(sent);
    }

    @Test
    void subscriptionsHaveAConnectionOfTheirOwnAndReportAGap() {
        AtomicInteger gaps = new AtomicInteger();
        List<String> heard = new CopyOnWriteArrayList<>();
        transport.subscribe("news", heard::add, gaps::incrementAndGet);
        server.command("CLIENT", "PAUSE", "60000", "WRITE");
        CompletionStage<List<String>> inFlight;
        try {
            inFlight = count();
            awaitBlocked("eval");
            server.command("CLIENT", "KILL", "TYPE", "pubsub");
            eventually(() -> gaps.get() > 0);
        } finally {
            server.command("CLIENT", "UNPAUSE");
        }
        assertThat(join(inFlight)).startsWith("1");
        server.command("PUBLISH", "news", "again");
        eventually(() -> heard.contains("again"));
    }

    @Test
    void theLastSubscriptionClosesTheirConnectionAndTheNextOneOpensAnother() {
        List<String> heard = new CopyOnWriteArrayList<>();
        Subscription first = transport.subscribe("news", heard::add, () -> {});
        String id = server.command("CLIENT", "LIST", "TYPE", "pubsub")
                .lines()
                .filter(line -> !line.contains("name=sentinel-"))
                .findFirst()
                .orElseThrow()
                .split("[= ]", 3)[1];
        first.close();
        eventually(() -> server.command("CLIENT", "LIST", "ID", id).isBlank());
        transport.subscribe("news", heard::add, () -> {});
        server.command("PUBLISH", "news", "again");
        eventually(() -> heard.contains("again"));
    }

    @Test
    void itWorksAgainAfterAReset() {
        transport.reset();
        awaitReconnect();
        assertThat(transport.connectionStatus().connected()).isTrue();
    }

    @Test
    void eachNodeRunsScripts() {
        assertThat(transport.nodes()).hasSize(1);
        assertThat(join(transport.nodes().get(0).eval(COUNT, KEY, List.of("1"))))
                .startsWith("1");
    }

    @Test
    void closingEndsCallsAndSubscriptionsForGood() {
        transport.subscribe("news", message -> {}, () -> {});
        server.command("CLIENT", "PAUSE", "60000", "WRITE");
        try {
            CompletionStage<?> inFlight = count();
            transport.close();
            transport.close();
            assertThat(failure(inFlight)).isInstanceOf(HoldfastException.class);
        } finally {
            server.command("CLIENT", "UNPAUSE");
        }
        assertThat(failure(count()))
                .isInstanceOfSatisfying(
                        BackendUnavailableException.class,
                        e -> assertThat(e.isTransient()).isFalse());
        assertThatThrownBy(() -> transport.subscribe("news", message -> {}, () -> {}))
                .isInstanceOf(BackendUnavailableException.class);
        eventually(() -> server.command("PUBLISH", "news", "late").equals("0"));
    }
}
