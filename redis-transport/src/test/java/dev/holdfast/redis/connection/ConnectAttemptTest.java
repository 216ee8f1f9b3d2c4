package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.failover.PrimaryTransport;
import dev.holdfast.redis.failover.Sentinels;
import dev.holdfast.redis.testing.FakeServer;
import dev.holdfast.redis.testing.Stages;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The timeout and the failures of an attempt to connect. */
@Timeout(60)
@Tag("long")
class ConnectAttemptTest {

    private static ConnectAttempt attempt(Duration timeout) {
        return ConnectAttempt.now("there", timeout, failure -> null);
    }

    @Test
    void aTimeoutIsATransientFailure() {
        assertThatThrownBy(() -> attempt(Duration.ofMillis(10)).await(new CompletableFuture<>(), "cannot connect"))
                .isInstanceOfSatisfying(
                        BackendUnavailableException.class,
                        e -> assertThat(e.isTransient()).isTrue())
                .hasMessage("cannot connect: no answer within 10 ms");
    }

    @Test
    void aTlsHandshakeThatTimesOutIsNoRefusal() {
        assertThat(attempt(Duration.ofSeconds(1))
                        .toException(new SslHandshakeTimeoutException("handshake timed out"), "cannot connect"))
                .isInstanceOfSatisfying(
                        BackendUnavailableException.class,
                        e -> assertThat(e.isTransient()).isTrue());
    }

    @Test
    @DisplayName("the time in which the JVM loads the client library does not count")
    void loadingClassesTakesNoTime() {
        Supplier<String> connecting = () -> {
            loadClassesFor(Duration.ofMillis(800));
            return "there";
        };
        assertThat(attemptAtStartup(Duration.ofMillis(400)).open(connecting, late -> {}))
                .isEqualTo("there");
    }

    /** In the first minute, each wake-up reads the CPU time of all threads. */
    @Test
    void aBackgroundAttemptRarelyWakesUp() {
        CompletableFuture<String> server = new CompletableFuture<>();
        CompletableFuture<Long> waits = attempt(Duration.ofMinutes(1))
                .openAsync(server::join, late -> {})
                .thenApply(opened -> waitsOfThisThread())
                .toCompletableFuture();
        Blocking.atMost(Duration.ofMillis(2500), server);
        server.complete("there");
        assertThat(Stages.join(waits)).isLessThan(6);
    }

    private static long waitsOfThisThread() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId())
                .getWaitedCount();
    }

    /** Polls time out after 1 s, so several do before the Sentinel's reply, which here is a refusal. */
    @Test
    void loadingClassesTakesNoTimeBehindSentinels() {
        CompletableFuture<CommandConnection> slow = new CompletableFuture<>();
        List<Supplier<CompletionStage<CommandConnection>>> both = List.of(() -> slow, ConnectAttemptTest::down);
        new Thread(() -> {
                    loadClassesFor(Duration.ofSeconds(3));
                    slow.completeExceptionally(BackendUnavailableException.permanentFailure("wrong password", null));
                })
                .start();
        assertThatThrownBy(() -> connectThrough(both, attemptAtStartup(Duration.ofMillis(1500))))
                .hasMessageEndingWith("wrong password");
    }

    /** The retries load classes too, and must not extend the timeout. */
    @Test
    void sentinelsThatAreDownEndTheAttemptAtItsTimeout() {
        AtomicInteger retries = new AtomicInteger();
        List<Supplier<CompletionStage<CommandConnection>>> down = List.of(() -> {
            retries.incrementAndGet();
            loadClassesFor(Duration.ofMillis(200));
            return down();
        });
        assertThatThrownBy(() -> connectThrough(down, attemptAtStartup(Duration.ofMillis(500))))
                .hasMessage("cannot connect to there: no Sentinel says who the primary is: Connection refused");
        assertThat(retries).hasValueLessThan(5);
    }

    @Test
    void theRefusalOfAMinorityEndsTheAttemptAtItsTimeout() {
        AtomicInteger retries = new AtomicInteger();
        Supplier<CompletionStage<CommandConnection>> refusing = () -> {
            retries.incrementAndGet();
            loadClassesFor(Duration.ofMillis(200));
            return CompletableFuture.failedFuture(BackendUnavailableException.permanentFailure("wrong password", null));
        };
        assertThatThrownBy(() -> connectThrough(
                        List.of(refusing, ConnectAttemptTest::down), attemptAtStartup(Duration.ofMillis(500))))
                .hasMessageEndingWith("wrong password")
                .isInstanceOfSatisfying(
                        BackendUnavailableException.class,
                        e -> assertThat(e.isTransient()).isFalse());
        assertThat(retries).hasValueLessThan(5);
    }

    @Test
    void theTimeoutNamesTheLastFailure() {
        long now = TimeSource.system().nanos();
        var longAfterStartup = new StartupWork(now - Duration.ofHours(1).toNanos());
        var over = new ConnectAttempt(
                "there",
                Duration.ofMinutes(1),
                failure -> null,
                now - Duration.ofMinutes(1).toNanos(),
                longAfterStartup);
        assertThatThrownBy(() -> connectThrough(List.of(ConnectAttemptTest::down), over))
                .hasMessageEndingWith("Connection refused");
    }

    private static CompletionStage<CommandConnection> down() {
        return CompletableFuture.failedFuture(new ConnectException("Connection refused"));
    }

    private static void connectThrough(
            List<Supplier<CompletionStage<CommandConnection>>> sentinels, ConnectAttempt attempt) {
        PrimaryTransport.connect(
                        new Sentinels("primary", () -> sentinels, TimeSource.system()), new NeverConnects(), attempt)
                .close();
    }

    private static final class NeverConnects implements Connector {

        @Override
        public CompletionStage<CommandConnection> connect(Address to) {
            throw new AssertionError("no Sentinel has named " + to);
        }

        @Override
        public PubSubConnection openPubSub(Address from, Duration timeout) {
            throw new AssertionError("no Sentinel has named " + from);
        }
    }

    /** Only the first minute is exempt, and earlier tests in this JVM may have used it up. */
    private static ConnectAttempt attemptAtStartup(Duration timeout) {
        long now = TimeSource.system().nanos();
        return new ConnectAttempt("there", timeout, failure -> null, now, new StartupWork(now));
    }

    private static void loadClassesFor(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 20) {
            loadClassAgain();
            Blocking.atMost(Duration.ofMillis(20), new CompletableFuture<>());
        }
    }

    private static void loadClassAgain() {
        URL[] places = {FakeServer.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader loader = new URLClassLoader(places, null)) {
            assertThat(loader.loadClass(FakeServer.class.getName())).isNotSameAs(FakeServer.class);
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The JDK's and the native transport's words for it. */
    @ParameterizedTest
    @ValueSource(strings = {"Connection reset", "recvAddress(..) failed with error(-104): Connection reset by peer"})
    void aResetConnectionMayMeanAPortForTls(String message) {
        assertThat(attempt(Duration.ofMinutes(1)).toException(new SocketException(message), "cannot connect"))
                .hasMessageStartingWith("cannot connect: " + message)
                .hasMessageContaining("rediss:");
    }

    @Test
    void anotherNettyIsNamedWithItsRemedy() {
        assertThat(attempt(Duration.ofMinutes(1))
                        .toException(new NoClassDefFoundError("io/netty/channel/Some"), "cannot connect"))
                .hasMessageContaining("cannot connect: ")
                .hasMessageContaining("Netty 4.1")
                .hasMessageContaining("io.lettuce:lettuce-core:6.");
    }

    @Test
    void aWrappedNettyConflictIsNamedAndPermanent() {
        Error ofMethod = new AbstractMethodError("Receiver class io.netty.buffer.Some does not define it");
        Error ofField = new NoSuchFieldError("SOME");
        ofField.setStackTrace(new StackTraceElement[] {new StackTraceElement("io.netty.Some", "run", null, 1)});
        for (Error error : List.of(ofMethod, ofField))
            assertThat(attempt(Duration.ofMinutes(1)).toException(new IOException("wrapped", error), "cannot connect"))
                    .hasMessageContainingAll("Netty 4.1", "io.lettuce:lettuce-core:6.", "and import io.netty:netty-bom")
                    .isInstanceOfSatisfying(
                            BackendUnavailableException.class,
                            e -> assertThat(e.isTransient()).isFalse());
    }

    @Test
    void otherFailuresAreNotBlamedOnNettysVersion() {
        for (Throwable failure : List.of(new NoClassDefFoundError("reactor/Some"), new IOException("io.netty.Closed")))
            assertThat(attempt(Duration.ofMinutes(1)).toException(failure, "cannot connect"))
                    .hasMessageNotContaining("Netty 4.1");
    }

    @Test
    void anInterruptIsKeptAsTheThreadsFlag() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        Thread.currentThread().interrupt();
        answer.completeOnTimeout("here", 20, TimeUnit.MILLISECONDS);
        assertThat(attempt(Duration.ofMinutes(1)).await(answer, "cannot connect"))
                .isEqualTo("here");
        assertThat(Thread.interrupted()).isTrue();
    }

    /** The workers of the common pool run other tasks while they block in the JDK's own methods. */
    @Test
    void waitingRunsNoTasksOfOthers() {
        assumeThat(ForkJoinPool.getCommonPoolParallelism())
                .as("workers of the common pool")
                .isGreaterThan(1);
        ThreadLocal<Boolean> waiting = ThreadLocal.withInitial(() -> false);
        long within = CompletableFuture.supplyAsync(() -> {
                    List<CompletableFuture<Boolean>> others = Stream.generate(
                                    () -> CompletableFuture.supplyAsync(waiting::get))
                            .limit(1000)
                            .toList();
                    waiting.set(true);
                    others.forEach(other -> attempt(Duration.ofMinutes(1)).await(other, "cannot connect"));
                    waiting.remove();
                    return others.stream().filter(CompletableFuture::join).count();
                })
                .join();
        assertThat(within).isZero();
    }
}
