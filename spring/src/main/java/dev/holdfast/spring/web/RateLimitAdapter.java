package dev.holdfast.spring.web;

import dev.holdfast.spring.RateLimited;
import dev.holdfast.spring.RateLimitedException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.annotation.ExceptionHandlerMethodResolver;
import org.springframework.web.reactive.HandlerAdapter;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Sends the 429 of WebFlux for a rate-limited handler whose controller has a catch-all handler. WebFlux has no step ahead of
 * that handler, so the exception is caught at the invocation.
 */
final class RateLimitAdapter implements HandlerAdapter, Ordered {

    private static final ClassValue<Boolean> CATCHES_ALL = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return new ExceptionHandlerMethodResolver(type).resolveMethodByExceptionType(RuntimeException.class)
                    != null;
        }
    };

    private final RateLimitResponse advice;
    private final Supplier<List<HandlerAdapter>> others;

    RateLimitAdapter(RateLimitResponse advice, ObjectProvider<HandlerAdapter> adapters) {
        this.advice = advice;
        this.others = SingletonSupplier.of(() -> adapters.orderedStream()
                .filter(each -> !(each instanceof RateLimitAdapter || each instanceof FluxAdapter))
                .toList());
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 1;
    }

    @Override
    public boolean supports(Object handler) {
        return handler instanceof HandlerMethod method
                && CATCHES_ALL.get(method.getBeanType())
                && method.hasMethodAnnotation(RateLimited.class)
                && advice.appliesTo(method.getBeanType());
    }

    @Override
    public Mono<HandlerResult> handle(ServerWebExchange exchange, Object handler) {
        AtomicReference<RateLimitedException> refusal = new AtomicReference<>();
        Consumer<Throwable> note = failure -> {
            if (failure instanceof RateLimitedException refused) refusal.set(refused);
        };
        MethodInterceptor interceptor = invocation -> {
            try {
                return AsyncResults.observed(invocation.proceed(), () -> {}, note);
            } catch (RateLimitedException refused) {
                refusal.set(refused);
                throw new HandlerProxy.Intercepted();
            }
        };
        HandlerAdapter next = others.get().stream()
                .filter(each -> each.supports(handler))
                .findFirst()
                .orElseThrow();
        Mono<HandlerResult> refuse = Mono.defer(() -> RecordedFluxResponse.send(
                        RateLimitResponse.problem(Objects.requireNonNull(refusal.get()))
                                .response(),
                        exchange.getResponse())
                .then(Mono.empty()));
        return Mono.fromCallable(() -> HandlerProxy.around(interceptor, (HandlerMethod) handler))
                .flatMap(proxied -> next.handle(exchange, proxied))
                .onErrorResume(failure -> refusal.get() == null ? Mono.error(failure) : refuse)
                .flatMap(result -> {
                    if (refusal.get() != null) return refuse;
                    var own = result.getExceptionHandler();
                    return Mono.just(result.setExceptionHandler((same, failure) -> {
                        if (refusal.get() != null) return refuse;
                        return own == null ? Mono.error(failure) : own.handleError(same, failure);
                    }));
                });
    }
}
