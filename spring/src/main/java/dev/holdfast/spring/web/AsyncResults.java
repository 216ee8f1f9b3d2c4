package dev.holdfast.spring.web;

import dev.holdfast.lock.internal.Futures;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.http.ResponseEntity;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Observes the work that goes on after a handler has returned, apart from what Spring makes of it. */
final class AsyncResults {

    private AsyncResults() {}

    /**
     * The same result, whose failure is reported before Spring sees it.
     *
     * @param subscribed runs for each subscription, since a retry advice subscribes again
     */
    @SuppressWarnings("FutureReturnValueIgnored") // Spring gets it, as the handler's result.
    static @Nullable Object observed(@Nullable Object result, Runnable subscribed, Consumer<Throwable> failed) {
        if (result == null) return null;
        if (result instanceof ResponseEntity<?> entity && entity.getClass() == ResponseEntity.class) {
            if (entity.getBody() == null || !isObserved(entity.getBody().getClass())) return entity;
            return ResponseEntity.status(entity.getStatusCode())
                    .headers(entity.getHeaders())
                    .body(observed(entity.getBody(), subscribed, failed));
        }
        if (result instanceof CompletableFuture<?> future)
            return future.whenComplete((value, failure) -> {
                // A cancellation does not stop the work.
                if (failure != null && !(Futures.cause(failure) instanceof CancellationException))
                    failed.accept(failure);
            });
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
        return adapter == null ? result : Reactive.observed(result, adapter, subscribed, failed);
    }

    static boolean isObserved(Class<?> type) {
        return CompletableFuture.class.isAssignableFrom(type)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }

    /** Loaded only if the application has Reactor. */
    private static final class Reactive {

        private Reactive() {}

        static Object observed(
                Object result, ReactiveAdapter adapter, Runnable subscribed, Consumer<Throwable> failed) {
            Publisher<Object> source = adapter.toPublisher(result);
            return adapter.fromPublisher(
                    adapter.isMultiValue()
                            ? Flux.from(source).doFirst(subscribed).doOnError(failed)
                            : Mono.from(source).doFirst(subscribed).doOnError(failed));
        }
    }
}
