package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.BusyServer;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.FaultProxy.Cut;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Faults of the network and of the server. No command is ever executed twice, and every failure says whether the
 * command may have been executed.
 */
@Timeout(60)
@ParameterizedClass
@EnumSource(Transports.class)
@Tag("long")
class TransportFaultTest {

    private static final Script COUNT = Script.load(TransportFaultTest.class, "count.lua");

    private final Transports transports;
    private final RedisServer server = RedisServer.start();
    private final FaultProxy proxy = new FaultProxy(server);
    private Transports.Opened opened;
    private RedisTransport transport;
    private ScriptRunner runner;

    TransportFaultTest(Transports transports) {
        this.transports = transports;
    }

    /**
     * The first connection of a JVM loads many classes, which takes longer than the timeouts here on a busy machine.
     */
    @BeforeAll
    @SuppressWarnings("try") // a connection that only has to be there
    static void loadTheClient() {
        try (RedisServer server = RedisServer.start();
                RedisTransport first = LettuceTransport.builder(server.uri())
                        .connectTimeout(Duration.ofMinutes(1))
                        .connect()) {}
    }

    @BeforeEach
    void connect() {
        opened = transports.open(proxy.uri());
        transport = opened.transport();
        runner = new ScriptRunner(transport);
        assertThat(count()).isCompletedWithValue(1);
    }

    @AfterEach
    void close() {
        opened.close();
        proxy.close();
        server.close();
    }

    @ParameterizedTest
    @EnumSource(Cut.class)
    @DisplayName("a command whose reply is lost has an unknown outcome and is not executed again")
    void aLostReplyIsAnUnknownOutcome(Cut cut) {
        proxy.swallowNextReply(cut);
        assertThat(failure(send())).isInstanceOf(OutcomeUnknownException.class);
        comesBack();
        assertThat(proxy.swallowed()).isEqualTo(1);
        assertThat(executed()).isEqualTo(3);
    }

    @Test
    void theFirstCommandOnAnIdleConnectionThatHasDiedIsNotSent() throws InterruptedException {
        Thread.sleep(6100);
        proxy.blackhole();
        assertThat(failure(send())).isInstanceOf(BackendUnavailableException.class);
    }

    @ParameterizedTest
    @EnumSource(Cut.class)
    @DisplayName("each of five commands in flight is executed at most once")
    void eachCommandInFlightIsExecutedAtMostOnce(Cut cut) {
        proxy.swallowNextReply(cut);
        List<CompletableFuture<Integer>> five =
                IntStream.range(0, 5).mapToObj(i -> send()).toList();
        int answered = 0;
        int refused = 0;
        for (CompletableFuture<Integer> each : five) {
            Throwable failure = outcome(each);
            if (failure == null) answered++;
            else if (failure instanceof BackendUnavailableException) refused++;
            else assertThat(failure).isInstanceOf(OutcomeUnknownException.class);
        }
        comesBack();
        assertThat(executed()).isBetween(1 + answered + 1, 1 + 5 - refused + 1);
    }

    @Test
    @DisplayName("a command that times out has an unknown outcome, and may be executed later, once")
    void aTimeoutIsAnUnknownOutcome() {
        server.command("CLIENT", "PAUSE", "1000", "WRITE");
        assertThat(failure(send()))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("no answer within 600 ms")
                .hasMessageMatching("(?s).*Redis at [^ ]+:\\d+.*");
        comesBack();
        assertThat(executed()).isEqualTo(3);
    }

    @Test
    @DisplayName("a command issued while there is no server is refused, and never executed later")
    void aCommandWithoutAServerIsNeverExecuted() {
        server.kill();
        Awaitility.await().until(() -> failure(send()) instanceof BackendUnavailableException);
        List<CompletableFuture<Integer>> calls =
                IntStream.range(0, 1000).mapToObj(i -> send()).toList();
        for (CompletableFuture<Integer> call : calls) {
            assertThat(failure(call))
                    .isInstanceOfSatisfying(
                            BackendUnavailableException.class,
                            e -> assertThat(e.isTransient()).isTrue());
        }
        server.restart();
        comesBack();
        assertThat(executed()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(Injected.class)
    @DisplayName("replies that do not belong to their requests are not accepted")
    void shiftedRepliesAreNotAccepted(Injected injected) {
        proxy.holdReplies();
        List<CompletableFuture<Integer>> calls =
                IntStream.range(0, 5).mapToObj(i -> send()).toList();
        Awaitility.await().until(() -> executed() == 6);
        proxy.inject(injected.bytes);
        proxy.pass();
        for (CompletableFuture<Integer> call : calls) {
            Throwable failure = outcome(call);
            if (failure != null)
                assertThat(failure).isInstanceOfAny(OutcomeUnknownException.class, BackendUnavailableException.class);
        }
        assertThat(calls.get(0)).isCompletedExceptionally();
        comesBack();
        int before = executed();
        assertThat(count()).isCompletedWithValue(before + 1);
    }

    enum Injected {
        INTEGER(":1\r\n"),
        TEXT("+OK\r\n"),
        ARRAY("*2\r\n:9\r\n$1\r\n9\r\n"),
        NOTHING("$-1\r\n");

        private final String bytes;

        Injected(String bytes) {
            this.bytes = bytes;
        }
    }

    @Test
    @DisplayName("a connection that delivers nothing is replaced")
    void aDeadConnectionIsReplaced() {
        proxy.blackhole();
        int accepted = proxy.accepted();
        assertThat(failure(send())).isInstanceOf(OutcomeUnknownException.class);
        assertThat(proxy.accepted()).isEqualTo(accepted);
        assertThat(failure(send())).isInstanceOf(OutcomeUnknownException.class);
        Awaitility.await().until(() -> proxy.accepted() > accepted);
        proxy.pass();
        comesBack();
        assertThat(executed()).isEqualTo(2);
    }

    @Test
    void aRenewalOutlastsCommandsThatTimeOutAndTheConnectionIsKept() {
        Script renewal = COUNT.asRenewal();
        proxy.holdReplies();
        CompletableFuture<Integer> other = send();
        CompletableFuture<List<String>> first =
                runner.run(renewal, List.of("count"), List.of()).toCompletableFuture();
        assertThat(failure(other)).isInstanceOf(OutcomeUnknownException.class);
        Awaitility.await().until(() -> !transport.connectionStatus().connected());
        assertThat(failure(send())).isInstanceOf(BackendUnavailableException.class);
        CompletableFuture<List<String>> second =
                runner.run(renewal, List.of("count"), List.of()).toCompletableFuture();

        // If the PING of the second connection came first, this one would rightly be dropped.
        proxy.passEarlierConnections();
        assertThat(first.join()).containsExactly("3");
        assertThat(second.join()).containsExactly("4");
        proxy.pass();
        assertThat(count()).isCompletedWithValue(5);
    }

    @Test
    @DisplayName("an error thrown by a listener does not end its subscription")
    void aListenerThatThrowsIsCalledAgain() {
        AtomicInteger received = new AtomicInteger();
        transport.subscribe(
                "news",
                message -> {
                    if (received.incrementAndGet() == 1) throw new NoClassDefFoundError("Missing");
                },
                () -> {});
        Awaitility.await().dontCatchUncaughtExceptions().until(() -> {
            server.command("PUBLISH", "news", "hello");
            return received.get() > 1;
        });
    }

    @Test
    void resetFailsCommandsInFlightAndReconnects() {
        proxy.holdReplies();
        CompletableFuture<Integer> call = send();
        Awaitility.await().until(() -> executed() == 2);
        transport.reset();
        assertThat(failure(call)).isInstanceOf(OutcomeUnknownException.class);
        proxy.pass();
        comesBack();
        assertThat(executed()).isEqualTo(3);
    }

    @Test
    void slowRepliesWithinTheTimeoutAreAccepted() {
        proxy.delayReplies(Duration.ofMillis(200));
        assertThat(count()).isCompletedWithValue(2);
    }

    @Test
    @DisplayName("a subscription is restored after its connection broke, and reports the gap")
    void aSubscriptionIsRestoredAfterAReconnect() {
        AtomicInteger resumed = new AtomicInteger();
        AtomicInteger received = new AtomicInteger();
        transport.subscribe("news", message -> received.incrementAndGet(), resumed::incrementAndGet);
        server.command("PUBLISH", "news", "one");
        Awaitility.await().until(() -> received.get() == 1);
        assertThat(resumed).hasValue(0);
        for (int i = 1; i <= 3; i++) {
            int times = i;
            server.command("CLIENT", "KILL", "TYPE", "pubsub");
            Awaitility.await().until(() -> resumed.get() == times);
            server.command("PUBLISH", "news", "more");
            Awaitility.await().until(() -> received.get() == 1 + times);
        }
    }

    @Test
    @SuppressWarnings("try") // a server that only has to be busy
    void aSubscriptionRefusedAfterAReconnectIsRepeated() {
        AtomicInteger resumed = new AtomicInteger();
        AtomicInteger received = new AtomicInteger();
        transport.subscribe("news", message -> received.incrementAndGet(), resumed::incrementAndGet);
        try (BusyServer busy = new BusyServer(server)) {
            proxy.cut(Cut.FIN);
            Awaitility.await().until(() -> proxy.hasRefused("BUSY"));
        }
        Awaitility.await().until(() -> resumed.get() == 1);
        server.command("PUBLISH", "news", "one");
        Awaitility.await().until(() -> received.get() == 1);
    }

    /** While the server counts a receiver, it considers the client alive. */
    @Test
    @SuppressWarnings("try") // a server that only has to be busy
    void aSubscriptionClosedWhileTheServerRefusesIsEndedLater() {
        Subscription subscription = transport.subscribe("news", message -> {}, () -> {});
        transport.subscribe("more", message -> {}, () -> {});
        try (BusyServer busy = new BusyServer(server)) {
            proxy.forgetRefusals();
            subscription.close();
            Awaitility.await().until(() -> proxy.hasRefused("BUSY"));
        }
        Awaitility.await()
                .until(() -> server.command("PUBSUB", "NUMSUB", "news", "more").equals("news\n0\nmore\n1"));
    }

    @Test
    void aClosedSubscriptionReceivesNoMessages() {
        AtomicInteger first = new AtomicInteger();
        AtomicInteger second = new AtomicInteger();
        AutoCloseable closing = transport.subscribe("news", message -> first.incrementAndGet(), () -> {});
        transport.subscribe("news", message -> second.incrementAndGet(), () -> {});
        server.command("PUBLISH", "news", "both");
        Awaitility.await().until(() -> first.get() == 1 && second.get() == 1);
        try {
            closing.close();
            closing.close();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        server.command("PUBLISH", "news", "one");
        Awaitility.await().until(() -> second.get() == 2);
        assertThat(first).hasValue(1);
    }

    @Test
    void subscribingWithoutAServerFailsInTime() {
        server.kill();
        assertThatThrownBy(() -> transport.subscribe("news", message -> {}, () -> {}))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("cannot");
    }

    @Test
    @DisplayName("a command that blocks the event loop until its own reply fails with this reason")
    void blockingTheEventLoopIsReportedAsTheReason() {
        proxy.delayReplies(Duration.ofMillis(100));
        CompletableFuture<Throwable> seen = runner.run(COUNT, List.of("count"), List.of())
                .thenApply(reply -> failure(send()))
                .toCompletableFuture();
        assertThat(seen.orTimeout(20, TimeUnit.SECONDS).join()).hasMessageContaining("event loop thread");
    }

    @Test
    @DisplayName("a command that does not block the event loop is not reported as the reason")
    void issuingACommandOnTheEventLoopIsNotReported() {
        proxy.delayReplies(Duration.ofMillis(100));
        CompletableFuture<Throwable> seen = runner.run(COUNT, List.of("count"), List.of())
                .thenCompose(reply -> {
                    server.command("CLIENT", "PAUSE", "1000", "WRITE");
                    return send().handle((count, failure) -> failure);
                })
                .toCompletableFuture();
        assertThat(seen.orTimeout(20, TimeUnit.SECONDS).join())
                .hasMessageContaining("no answer within")
                .hasMessageNotContaining("event loop");
    }

    @Test
    @DisplayName("subscribing on the event loop is rejected")
    void subscribingOnTheEventLoopIsRejected() {
        proxy.delayReplies(Duration.ofMillis(100));
        CompletableFuture<?> seen = runner.run(COUNT, List.of("count"), List.of())
                .thenAccept(reply -> transport.subscribe("news", message -> {}, () -> {}))
                .toCompletableFuture();
        assertThat(failure(seen)).isInstanceOf(IllegalStateException.class).hasMessageContaining("event loop");
    }

    @Test
    void aClosedTransportRejectsCommands() {
        transport.close();
        transport.close();
        assertThat(failure(send()))
                .isInstanceOfSatisfying(
                        BackendUnavailableException.class,
                        e -> assertThat(e.isTransient()).isFalse());
        assertThatThrownBy(() -> transport.subscribe("news", message -> {}, () -> {}))
                .isInstanceOf(BackendUnavailableException.class);
        opened.close();
        Awaitility.await().until(() -> server.command("CLIENT", "LIST").lines().count() == 1);
    }

    private CompletableFuture<Integer> send() {
        return runner.run(COUNT, List.of("count"), List.of())
                .thenApply(reply -> Integer.parseInt(reply.get(0)))
                .toCompletableFuture();
    }

    private CompletableFuture<Integer> count() {
        CompletableFuture<Integer> call = send();
        call.orTimeout(20, TimeUnit.SECONDS).join();
        return call;
    }

    private int executed() {
        String count = server.command("GET", "count");
        return count.equals("(nil)") ? 0 : Integer.parseInt(count);
    }

    /** Waits until a command gets a reply again; that command is counted, too. */
    private void comesBack() {
        Awaitility.await("the connection to come back")
                .atMost(10, TimeUnit.SECONDS)
                .until(() -> {
                    try {
                        return runner.run(COUNT, List.of("probe"), List.of())
                                        .toCompletableFuture()
                                        .join()
                                != null;
                    } catch (CompletionException e) {
                        return false;
                    }
                });
        count();
    }

    private static Throwable failure(CompletableFuture<?> call) {
        Throwable failure = outcome(call);
        assertThat(failure).as("a failure").isNotNull();
        return failure;
    }

    /** The failure, or null. */
    private static Throwable outcome(CompletableFuture<?> call) {
        Throwable failure = call.handle((value, cause) -> cause)
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }
}
