package dev.holdfast.spring.web;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Admits the caller of a reactive handler's replay when the advice subscribes to the handler's result. Proceeding is not enough:
 * {@code check.then(call.proceed())} does so before its check.
 */
final class ReactiveAdmission {

    private final CompletableFuture<Boolean> admitted = new CompletableFuture<>();
    private final Attempt attempt;
    private final @Nullable ReactiveAdapter adapter;
    private final Object placeholder;

    ReactiveAdmission(Attempt attempt, Class<?> returnType) {
        this.attempt = attempt;
        Runnable admit = () -> {
            attempt.enter();
            admitted.complete(true);
        };
        Mono<Object> admitting = Mono.create(subscriber -> {
            admit.run();
            // For advice that the cancellation does not reach, as when it blocks for the result.
            subscriber.error(new HandlerCall.Intercepted());
        });
        adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(returnType);
        if (returnType == Mono.class) placeholder = admitting;
        else if (returnType == Flux.class) placeholder = admitting.flux();
        else placeholder = CoroutineResults.admittingFlow(admit);
    }

    /** What the advice gets in place of the handler's result. */
    Object placeholder() {
        return placeholder;
    }

    /** The advice's result, cancelled on admission so that it neither retries nor falls back. */
    @SuppressWarnings("ReferenceEquality") // The same object means that no advice has added a check.
    @Nullable
    Object untilAdmitted(@Nullable Object result) {
        if (result == placeholder) attempt.enter();
        else if (result instanceof Mono<?> mono) return mono.takeUntilOther(Mono.fromFuture(admitted, true));
        else if (result instanceof Flux<?> flux) return flux.takeUntilOther(Mono.fromFuture(admitted, true));
        else if (adapter != null && adapter.getReactiveType().isInstance(result))
            return adapter.fromPublisher(
                    Flux.from(adapter.toPublisher(result)).takeUntilOther(Mono.fromFuture(admitted, true)));
        return result;
    }
}
