package dev.holdfast.redis.resilience4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.ServerTraits;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The settings of the breaker, and a breaker whose own callbacks fail. */
class CircuitBreakingTransportTest {

    private static final Script SCRIPT = Script.of("script", "return ARGV[#ARGV]");

    /** Replies as the test says. */
    private record Answering(Supplier<CompletionStage<List<String>>> answer) implements RedisTransport {

        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            return answer.get();
        }

        @Override
        public CompletionStage<List<String>> eval(Script script, List<String> keys, List<String> args) {
            return answer.get();
        }

        @Override
        public Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ServerTraits server() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Executor> writer() {
            return Optional.of(Runnable::run);
        }

        @Override
        public void reset() {}

        @Override
        public void close() {}
    }

    /** The breaker lets a release pass where it rejects an acquisition, so the two must not share a command. */
    @Test
    void locksShareNoCommandBehindABreaker() {
        RedisTransport sharing = new Answering(CompletableFuture::new);
        assertThat(CircuitBreakingTransport.around(sharing, halfOpen()).writer())
                .isEmpty();
    }

    @Test
    void aVirtualThreadNeverTakesTheLockOfTheBreaker() throws Exception {
        CircuitBreaker breaker = CircuitBreaker.ofDefaults("test");
        AtomicReference<Thread> reporter = new AtomicReference<>();
        breaker.getEventPublisher().onSuccess(_ -> reporter.set(Thread.currentThread()));
        RedisTransport transport = CircuitBreakingTransport.around(
                new Answering(() -> CompletableFuture.completedFuture(List.of("1"))), breaker);
        FutureTask<List<String>> call = new FutureTask<>(() -> transport
                .evalsha(SCRIPT, List.of(), List.of())
                .toCompletableFuture()
                .get());
        Thread.startVirtualThread(call);
        assertThat(call.get()).containsExactly("1");
        assertThat(reporter.get().isVirtual()).isFalse();
    }

    private static CircuitBreaker halfOpen() {
        CircuitBreaker breaker = CircuitBreaker.of(
                "test",
                CircuitBreakerConfig.custom()
                        .permittedNumberOfCallsInHalfOpenState(1)
                        .build());
        breaker.transitionToOpenState();
        breaker.transitionToHalfOpenState();
        return breaker;
    }

    private static void throwing(CircuitBreaker breaker, RuntimeException thrown) {
        RedisTransport broken = new Answering(() -> {
            throw thrown;
        });
        assertThatThrownBy(
                        () -> CircuitBreakingTransport.around(broken, breaker).evalsha(SCRIPT, List.of(), List.of()))
                .isSameAs(thrown);
    }

    @Test
    void aHalfOpenBreakerRejectsCommandsBeyondItsProbes() {
        RedisTransport transport = CircuitBreakingTransport.around(new Answering(CompletableFuture::new), halfOpen());
        assertThat(transport.evalsha(SCRIPT, List.of(), List.of()))
                .as("the only probe")
                .isNotDone();
        assertThatThrownBy(() -> transport
                        .evalsha(SCRIPT, List.of(), List.of())
                        .toCompletableFuture()
                        .getNow(List.of()))
                .cause()
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("is HALF_OPEN");
    }

    @Test
    void aCommandThatThrowsReleasesItsPermission() {
        CircuitBreaker breaker = halfOpen();
        throwing(breaker, new IllegalStateException("a fault of the test's transport"));
        assertThat(breaker.tryAcquirePermission()).as("the only probe").isTrue();
    }

    @Test
    void aThrownOutageCountsAsAFailure() {
        CircuitBreaker breaker = halfOpen();
        throwing(breaker, BackendUnavailableException.transientFailure("a fault of the test's transport", null));
        assertThat(breaker.getState()).isEqualTo(State.OPEN);
    }

    @Test
    void aProbeCountsEvenIfItsCallerHasCancelledIt() {
        CircuitBreaker breaker = halfOpen();
        CompletableFuture<List<String>> reply = new CompletableFuture<>();
        CircuitBreakingTransport.around(new Answering(() -> reply), breaker)
                .evalsha(SCRIPT, List.of(), List.of())
                .toCompletableFuture()
                .cancel(false);
        reply.complete(List.of("reply"));
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
    }

    @Test
    void aSubscriptionThatThrowsAnErrorReleasesItsPermission() {
        CircuitBreaker breaker = halfOpen();
        RedisTransport broken = new ForwardingTransport(new Answering(CompletableFuture::new)) {
            @Override
            public Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed) {
                throw new OutOfMemoryError("unable to create native thread");
            }

            @Override
            protected RedisTransport node(RedisTransport node) {
                return this;
            }
        };
        assertThatThrownBy(() ->
                        CircuitBreakingTransport.around(broken, breaker).subscribe("channel", message -> {}, () -> {}))
                .isInstanceOf(OutOfMemoryError.class);
        assertThat(breaker.tryAcquirePermission()).as("the only probe").isTrue();
    }

    /** Resilience4j times this limit on a real clock of its own, where zero means none. */
    @Test
    void theDefaultBreakerWaitsForTheProbesOfAQuietService() {
        assertThat(CircuitBreakingTransport.defaultConfig().getMaxWaitDurationInHalfOpenState())
                .isZero();
    }

    @Test
    void anExceptionOfTheBreakerDoesNotAffectAReply() {
        AtomicBoolean breaks = new AtomicBoolean();
        CircuitBreaker breaker = CircuitBreaker.of(
                "test",
                CircuitBreakerConfig.custom()
                        .currentTimestampFunction(
                                clock -> {
                                    if (breaks.get()) throw new IllegalStateException("a fault of the test's clock");
                                    return 0L;
                                },
                                TimeUnit.MILLISECONDS)
                        .build());
        CompletableFuture<List<String>> reply = new CompletableFuture<>();
        CompletionStage<List<String>> notified = CircuitBreakingTransport.around(new Answering(() -> reply), breaker)
                .evalsha(SCRIPT, List.of(), List.of());
        breaks.set(true);
        reply.complete(List.of("reply"));
        assertThat(notified.toCompletableFuture()).isCompletedWithValue(List.of("reply"));
    }

    @Test
    void theDefaultBreakerOpensAfterOutagesAndSlowReplies() {
        CircuitBreakerConfig config = CircuitBreakingTransport.defaultConfig();
        assertThat(config.getFailureRateThreshold()).isEqualTo(50);
        assertThat(config.getSlowCallDurationThreshold()).hasMillis(500);
        assertThat(config.getSlidingWindowSize()).isEqualTo(20);
        assertThat(config.getMinimumNumberOfCalls()).isEqualTo(10);
        assertThatNullPointerException()
                .isThrownBy(() -> CircuitBreakingTransport.around(null))
                .withMessageContaining("transport");
        assertThatNullPointerException()
                .isThrownBy(() -> CircuitBreakingTransport.around(new Answering(() -> null), null))
                .withMessageContaining("breaker");
    }
}
