package dev.holdfast.spring.web;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.spring.RateLimited;
import dev.holdfast.spring.RateLimitedException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.BeansException;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.annotation.ExceptionHandlerMappingInfo;
import org.springframework.web.method.annotation.ExceptionHandlerMethodResolver;
import org.springframework.web.reactive.result.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.reactive.result.method.annotation.RequestMappingHandlerMapping;

/**
 * Sends the 429 of WebFlux before a catch-all handler gets the exception. WebFlux has no extension point ahead of a controller's
 * own exception handlers, so this fills the private cache in which it looks them up, but only if some bean has a
 * {@link RateLimited} method. The controllers themselves stay untouched.
 */
final class FluxRateLimitResolver implements SmartInitializingSingleton, AopInfrastructureBean {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.spring");
    private static final ExceptionHandlerMethodResolver REFUSAL =
            new ExceptionHandlerMethodResolver(FluxRateLimitResolver.class);

    private final RateLimitResponse advice;
    private final ListableBeanFactory beans;

    FluxRateLimitResolver(RateLimitResponse advice, ListableBeanFactory beans) {
        this.advice = advice;
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (Handlers.types(beans).stream()
                .allMatch(type -> Handlers.methodsWith(RateLimited.class, type).isEmpty())) return;
        List<Class<?>> controllers = beans.getBeanProvider(RequestMappingHandlerMapping.class).stream()
                .flatMap(mapping -> mapping.getHandlerMethods().values().stream())
                .<Class<?>>map(HandlerMethod::getBeanType)
                .distinct()
                .toList();
        for (RequestMappingHandlerAdapter adapter : beans.getBeanProvider(RequestMappingHandlerAdapter.class)) {
            Map<Class<?>, ExceptionHandlerMethodResolver> cache = cacheOf(adapter);
            if (cache == null)
                LOG.log(
                        Level.WARNING,
                        "With this version of WebFlux, a catch-all @ExceptionHandler may intercept the 429 of @RateLimited. "
                                + "Declare a handler for RateLimitedException next to it.");
            else controllers.forEach(controller -> install(cache, controller));
        }
    }

    @SuppressWarnings("unchecked")
    private static @Nullable Map<Class<?>, ExceptionHandlerMethodResolver> cacheOf(Object adapter) {
        try {
            Object cache = new DirectFieldAccessor(adapter).getPropertyValue("methodResolver.exceptionHandlerCache");
            return cache instanceof Map ? (Map<Class<?>, ExceptionHandlerMethodResolver>) cache : null;
        } catch (BeansException missingField) {
            return null;
        }
    }

    private void install(Map<Class<?>, ExceptionHandlerMethodResolver> cache, Class<?> controller) {
        try {
            cache.put(controller, new ExceptionHandlerMethodResolver(controller) {
                @Override
                public @Nullable ExceptionHandlerMappingInfo resolveExceptionMapping(
                        Throwable failure, MediaType type) {
                    return failure instanceof RateLimitedException && advice.appliesTo(controller)
                            ? REFUSAL.resolveExceptionMapping(failure, type)
                            : super.resolveExceptionMapping(failure, type);
                }
            });
        } catch (IllegalStateException invalidHandlers) {
            // Spring reports them at the controller's first exception, and the application starts.
        }
    }

    /** Static, because Spring invokes it on the controller. */
    @ExceptionHandler
    static ResponseEntity<byte[]> limited(RateLimitedException refused, ServerHttpResponse response) {
        if (response.isCommitted()) throw refused;
        return RateLimitResponse.problem(refused).entity();
    }
}
