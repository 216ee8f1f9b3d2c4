package dev.holdfast.spring.web;

import dev.holdfast.spring.RateLimitedException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/** Sends the 429 of Spring MVC before a controller's own catch-all handler gets the exception. */
@Order(Ordered.HIGHEST_PRECEDENCE + 1)
final class RateLimitResolver implements HandlerExceptionResolver, AopInfrastructureBean {

    private final RateLimitResponse advice;

    RateLimitResolver(RateLimitResponse advice) {
        this.advice = advice;
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception failure) {
        if (!(failure instanceof RateLimitedException refused)
                || !(handler instanceof HandlerMethod method)
                || !advice.appliesTo(method.getBeanType())
                || response.isCommitted()) return null;
        try {
            RecordedResponse.send(RateLimitResponse.problem(refused).response(), response);
            return new ModelAndView();
        } catch (IOException | IllegalStateException unwritable) {
            return null;
        }
    }
}
