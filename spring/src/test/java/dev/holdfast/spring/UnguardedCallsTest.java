package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.reactivestreams.Publisher;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.Scannable;
import reactor.core.publisher.ConnectableFlux;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Compares unguarded calls of a transactional bean in two contexts, with and without the starter. */
@Timeout(60)
class UnguardedCallsTest {

    private static final Map<String, Function<Route, Object>> USES = Map.of(
            "block", route -> route.mono().apply(Mono.just("ann")).block(),
            "block on an error",
                    route -> route.mono()
                            .apply(Mono.error(new NoSuchElementException()))
                            .block(),
            "block on a default",
                    route -> route.mono()
                            .apply(Mono.empty())
                            .defaultIfEmpty("nobody")
                            .block(),
            "block on a list",
                    route -> route.flux().apply(Flux.just("ann")).collectList().block(),
            "subscribe",
                    route -> route.flux()
                            .apply(Flux.just("ann", "bob"))
                            .collectList()
                            .toFuture()
                            .join(),
            "cast", route -> route.flux().apply(Flux.just("ann").publish()) instanceof ConnectableFlux,
            "name for metrics",
                    route -> Scannable.from(route.mono().apply(Mono.just("ann").name("users")))
                            .name(),
            "identity",
                    route -> {
                        Mono<String> cached = Mono.just("ann").cache();
                        return route.mono().apply(cached).equals(cached);
                    },
            "runs of a callable",
                    route -> {
                        AtomicInteger runs = new AtomicInteger();
                        route.mono()
                                .apply(Mono.fromCallable(() -> "run " + runs.incrementAndGet()))
                                .toFuture()
                                .join();
                        return runs.get();
                    });

    record Route(String name, UnaryOperator<Mono<String>> mono, UnaryOperator<Flux<String>> flux) {}

    public interface Generic<M, F> {
        M genericMono(M result);

        F genericFlux(F result);
    }

    public interface Service extends Generic<Mono<String>, Flux<String>> {
        default Mono<String> plain(Mono<String> result) {
            return result;
        }

        default Flux<String> plain(Flux<String> result) {
            return result;
        }

        @Transactional("blocking")
        default Mono<String> blocking(Mono<String> result) {
            return result;
        }

        @Transactional("blocking")
        default Flux<String> blocking(Flux<String> result) {
            return result;
        }

        @Transactional("reactive")
        default Mono<String> reactive(Mono<String> result) {
            return result;
        }

        @Transactional("reactive")
        default Flux<String> reactive(Flux<String> result) {
            return result;
        }

        default <T> T any(T result) {
            return result;
        }

        default <P extends Publisher<?>> P bounded(P result) {
            return result;
        }

        Mono<String> inherited(Mono<String> result);

        Flux<String> inherited(Flux<String> result);
    }

    abstract static class Base implements Service {
        @Override
        public Mono<String> inherited(Mono<String> result) {
            return result;
        }

        @Override
        public Flux<String> inherited(Flux<String> result) {
            return result;
        }
    }

    public static class Users extends Base {
        @Override
        public Mono<String> genericMono(Mono<String> result) {
            return result;
        }

        @Override
        public Flux<String> genericFlux(Flux<String> result) {
            return result;
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyUseOfAResultEndsAsWithoutTheStarter(ProxyKind proxy) {
        Map<String, String> expected = outcomes(proxy.withoutStarter());
        assertThat(expected)
                .containsEntry("plain, block", "ann")
                .containsEntry("reactive, block", "IllegalStateException")
                .containsEntry("reactive, runs of a callable", "1");
        assertThat(outcomes(proxy.withStarter(Holdfast.inMemory()))).containsExactlyEntriesOf(expected);
    }

    private static Map<String, String> outcomes(AnnotationConfigApplicationContext context) {
        try (context) {
            context.register(Users.class);
            context.refresh();
            Service users = context.getBean(Service.class);
            Map<String, String> outcomes = new TreeMap<>();
            for (Route route : List.of(
                    new Route("plain", users::plain, users::plain),
                    new Route("generic", users::genericMono, users::genericFlux),
                    new Route("inherited", users::inherited, users::inherited),
                    new Route("blocking", users::blocking, users::blocking),
                    new Route("reactive", users::reactive, users::reactive),
                    new Route("any", users::any, users::any),
                    new Route("bounded", users::bounded, users::bounded)))
                USES.forEach((name, use) ->
                        outcomes.put(route.name() + ", " + name, onNonBlockingThread(() -> use.apply(route))));
            return outcomes;
        }
    }

    private static String onNonBlockingThread(Supplier<Object> use) {
        return CompletableFuture.supplyAsync(() -> String.valueOf(use.get()), Schedulers.single()::schedule)
                .exceptionally(failure -> failure.getCause().getClass().getSimpleName())
                .join();
    }
}
