package dev.holdfast.spring.web;

import dev.holdfast.spring.RateLimitedException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.context.ApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.method.annotation.ExceptionHandlerMethodResolver;

/**
 * Makes 429 of a {@link RateLimitedException}, before the application's catch-all handlers and after those that name this
 * exception. A controller's own handlers come before all advice, so each web stack also has a step ahead of them.
 */
@ControllerAdvice(name = "holdfastRateLimitResponse")
final class RateLimitResponse implements Ordered, AopInfrastructureBean {

    private final ApplicationContext context;
    private final Map<Class<?>, Boolean> naming = new ConcurrentHashMap<>();
    private final Supplier<Boolean> namedByAdvice = SingletonSupplier.of(this::isNamedByAdvice);

    RateLimitResponse(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public int getOrder() {
        return namedByAdvice.get() ? Ordered.LOWEST_PRECEDENCE : Ordered.HIGHEST_PRECEDENCE;
    }

    /** Whether the application leaves this exception of the controller to us. */
    boolean appliesTo(Class<?> controller) {
        return !namedByAdvice.get() && !namesException(controller);
    }

    private boolean isNamedByAdvice() {
        for (String name : context.getBeanNamesForAnnotation(ControllerAdvice.class)) {
            Class<?> type = context.getType(name);
            if (type != null && type != RateLimitResponse.class && namesException(type)) return true;
        }
        return false;
    }

    private boolean namesException(Class<?> type) {
        return naming.computeIfAbsent(type, absent -> {
            ExceptionHandlerMethodResolver handlers =
                    new ExceptionHandlerMethodResolver(ClassUtils.getUserClass(absent));
            Method found = handlers.resolveMethodByExceptionType(RateLimitedException.class);
            return found != null && !found.equals(handlers.resolveMethodByExceptionType(RuntimeException.class));
        });
    }

    static Problem problem(RateLimitedException refused) {
        return new Problem(
                429,
                "The rate limit is exceeded.",
                Math.max(1, refused.retryAfter().plusMillis(999).toSeconds()));
    }

    @ExceptionHandler
    ResponseEntity<byte[]> limited(RateLimitedException refused) {
        return problem(refused).entity();
    }
}
