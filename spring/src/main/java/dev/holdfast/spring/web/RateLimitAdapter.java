package dev.holdfast.spring.web;

import dev.holdfast.spring.RateLimited;
import dev.holdfast.spring.RateLimitedException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.annotation.ExceptionHandlerMethodResolver;
import org.springframework.web.reactive.HandlerAdapter;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Sends the 429 of WebFlux for a controller that has a catch-all handler. WebFlux has no step ahead of that handler, so an
 * exception that is thrown synchronously is caught by a proxy. Applications without a {@link RateLimited} method get no proxies.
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
    private final Supplier<Boolean> anyRateLimit;

    RateLimitAdapter(RateLimitResponse advice, ObjectProvider<HandlerAdapter> adapters, ListableBeanFactory beans) {
        this.anyRateLimit = SingletonSupplier.of(
                () -> Stream.of(beans.getBeanDefinitionNames()).anyMatch(name -> hasRateLimit(beans, name)));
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
                && anyRateLimit.get()
                && advice.appliesTo(method.getBeanType());
    }

    @Override
    public Mono<HandlerResult> handle(ServerWebExchange exchange, Object handler) {
        HandlerMethod method = (HandlerMethod) handler;
        AtomicReference<RateLimitedException> refusal = new AtomicReference<>();
        MethodInterceptor interceptor = invocation -> {
            try {
                return invocation.proceed();
            } catch (RateLimitedException refused) {
                refusal.set(refused);
                throw new HandlerProxy.Intercepted();
            }
        };
        HandlerAdapter next = others.get().stream()
                .filter(each -> each.supports(handler))
                .findFirst()
                .orElseThrow();
        return Mono.fromCallable(
                        () -> HandlerProxy.isPossible(method) ? HandlerProxy.around(interceptor, method) : method)
                .flatMap(proxied -> next.handle(exchange, proxied))
                .onErrorResume(failure -> refusal.get() == null ? Mono.error(failure) : refuse(refusal.get(), exchange))
                .flatMap(result -> {
                    if (refusal.get() != null) return refuse(refusal.get(), exchange);
                    var own = result.getExceptionHandler();
                    return Mono.just(result.setExceptionHandler((same, failure) -> {
                        if (failure instanceof RateLimitedException refused
                                && !same.getResponse().isCommitted()) return refuse(refused, exchange);
                        return own == null ? Mono.error(failure) : own.handleError(same, failure);
                    }));
                });
    }

    private static Mono<HandlerResult> refuse(RateLimitedException refused, ServerWebExchange exchange) {
        return RecordedFluxResponse.send(RateLimitResponse.problem(refused).response(), exchange.getResponse())
                .then(Mono.empty());
    }

    private static boolean hasRateLimit(ListableBeanFactory beans, String name) {
        try {
            Class<?> type = beans.getType(name, false);
            return type != null
                    && Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                            .anyMatch(method -> AnnotatedElementUtils.hasAnnotation(method, RateLimited.class));
        } catch (BeansException | IllegalStateException | LinkageError missingLibrary) {
            return false;
        }
    }
}
