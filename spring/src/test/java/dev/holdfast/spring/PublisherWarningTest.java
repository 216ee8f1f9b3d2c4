package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.testing.Logs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Each calling method is reported only once in a JVM. */
class PublisherWarningTest {

    @AutoClose
    private final Holdfast holdfast = Holdfast.inMemory();

    @AutoClose
    private final Logs logs = Logs.of("dev.holdfast.spring");

    private final LockTemplate locks = new LockTemplate(holdfast);

    private Mono<String> pay(String name, Mono<String> work) {
        return locks.call(name, lease -> work);
    }

    private Flux<String> list(String name, Flux<String> work) {
        return locks.call(name, Duration.ZERO, lease -> work);
    }

    @Test
    void eachMethodThatReturnsAPublisherIsReportedOnceAndKeepsItsResult() {
        Mono<String> payment = Mono.never();
        Flux<String> rows = Flux.never();
        for (String name : List.of("a", "b")) {
            assertThat(pay(name, payment)).isSameAs(payment);
            assertThat(list(name, rows)).isSameAs(rows);
            assertThat(locks.tryRun(name, Duration.ZERO, () -> {})).isTrue();
        }
        assertThat(logs.warnings())
                .satisfiesExactly(
                        first -> assertThat(first).contains("PublisherWarningTest.pay ", "ReactiveLockTemplate"),
                        second -> assertThat(second).contains("PublisherWarningTest.list "));
    }

    @Test
    void otherResultsAreNotReported() {
        for (Object result : new Object[] {null, "text", List.of(), new CompletableFuture<>()}) {
            Object returned = locks.call("a", lease -> result);
            assertThat(returned).isSameAs(result);
        }
        assertThat(logs.warnings()).isEmpty();
    }
}
