package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.testing.Logs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.http.HttpEntity;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Each guard is reported only once in a JVM, so the tests share no guarded method. */
class LateBodyTest {

    static class Handlers {
        @Locked("order")
        public Mono<ServerResponse> late(Mono<String> work) {
            return ServerResponse.ok().body(work, String.class);
        }

        @Locked("order")
        public Mono<ServerResponse> finished(Mono<String> work) {
            return work.flatMap(ServerResponse.ok()::bodyValue);
        }

        @Locked("order")
        @Permits(name = "exports", limit = 1)
        public ResponseEntity<?> export(Object body) {
            return ResponseEntity.ok(body);
        }

        @RateLimited(value = "search", limit = 10)
        public ResponseEntity<?> search(Object body) {
            return ResponseEntity.ok(body);
        }

        @Locked("order")
        public HttpEntity<?> echo(HttpEntity<?> response) {
            return response;
        }
    }

    static class Orders {
        @Locked("order")
        public Mono<String> pay(Mono<String> work) {
            return work;
        }
    }

    @AutoClose
    private final AnnotationConfigApplicationContext context = Beans.with(Handlers.class, Orders.class);

    @AutoClose
    private final Logs logs = Logs.of("dev.holdfast.spring");

    private final Holdfast holdfast = context.getBean(Holdfast.class);
    private final Handlers handlers = context.getBean(Handlers.class);

    /** Work that reports whether the lock is free, or becomes free within the wait. */
    private Mono<String> probe(Duration wait) {
        return Mono.fromCallable(() -> holdfast.lock("order")
                                .tryAcquire(wait)
                                .map(Lease::release)
                                .isPresent()
                        ? "free"
                        : "held")
                .subscribeOn(Schedulers.boundedElastic());
    }

    private static String bodyOf(Mono<ServerResponse> response) {
        return WebTestClient.bindToRouterFunction(
                        RouterFunctions.route().GET("/", request -> response).build())
                .configureClient()
                .responseTimeout(Duration.ofMinutes(1))
                .build()
                .get()
                .uri("/")
                .exchange()
                .expectBody(String.class)
                .returnResult()
                .getResponseBody();
    }

    @Test
    void aBodyThatRunsAfterTheReleaseIsReportedOnce() {
        for (int i = 0; i < 2; i++)
            assertThat(bodyOf(handlers.late(probe(Duration.ofSeconds(30))))).isEqualTo("free");
        assertThat(logs.warnings())
                .singleElement()
                .asString()
                .contains(
                        "Handlers.late returns a response whose body is produced after the release",
                        "finish it before you build the response",
                        "move it and its guard to a method of another bean");
    }

    @Test
    void workThatFinishesBeforeTheResponseIsBuiltRunsUnderTheLock() {
        assertThat(bodyOf(handlers.finished(probe(Duration.ZERO)))).isEqualTo("held");
        assertThat(logs.warnings()).isEmpty();
    }

    @Test
    void workThatIsGuardedInAnotherBeanRunsUnderTheLock() {
        Mono<String> payment = context.getBean(Orders.class).pay(probe(Duration.ZERO));
        assertThat(bodyOf(ServerResponse.ok().body(payment, String.class))).isEqualTo("held");
        assertThat(logs.warnings()).isEmpty();
    }

    @Test
    void aBlockingMethodWithTwoGuardsIsReportedOnceAndKeepsItsBody() {
        StreamingResponseBody body = out -> out.write(1);
        for (int i = 0; i < 2; i++) assertThat(handlers.export(body).getBody()).isSameAs(body);
        assertThat(logs.warnings()).singleElement().asString().contains("Handlers.export returns a response");
    }

    @Test
    void eachTemplateIsReportedOnce() {
        ResponseEntity<?> response = ResponseEntity.ok(Flux.never());
        for (String name : List.of("a", "b")) {
            new LockTemplate(holdfast).call(name, lease -> response);
            new ReactiveLockTemplate(holdfast)
                    .mono(name, lease -> Mono.just(response))
                    .block();
        }
        assertThat(logs.warnings())
                .satisfiesExactly(
                        first -> assertThat(first)
                                .contains(" LockTemplate in", ".eachTemplateIsReportedOnce returns a response"),
                        second -> assertThat(second)
                                .contains("ReactiveLockTemplate in", "LateBodyTest returns a response"));
    }

    @Test
    void finishedBodiesAndRateLimitsAreNotReported() {
        for (Object body : new Object[] {null, "text", new byte[0], List.of(), Mono.just("text"), Mono.empty()})
            handlers.echo(ResponseEntity.ok(body));
        handlers.echo(null);
        handlers.search(Flux.never());
        assertThat(logs.warnings()).isEmpty();
    }

    @Test
    void aResponseWhoseGetterThrowsIsStillReturned() {
        HttpEntity<String> response = new HttpEntity<>() {
            @Override
            public String getBody() {
                throw new UnsupportedOperationException();
            }
        };
        HttpEntity<String> returned = new LockTemplate(holdfast).call("order", lease -> response);
        assertThat(returned).isSameAs(response);
    }
}
