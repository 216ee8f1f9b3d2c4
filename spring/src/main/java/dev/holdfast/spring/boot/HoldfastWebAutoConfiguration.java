package dev.holdfast.spring.boot;

import dev.holdfast.lock.NotAcquiredException;
import dev.holdfast.spring.BusyException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * What a web client gets while others hold a lock: 409, and not 500. Handlers of the application come first. There is no
 * {@code @ResponseStatus} here, which springdoc would publish for every operation.
 */
@AutoConfiguration
@ConditionalOnWebApplication
@ConditionalOnClass(ControllerAdvice.class)
final class HoldfastWebAutoConfiguration {

    /** Created by Spring. */
    HoldfastWebAutoConfiguration() {}

    @ControllerAdvice(name = "holdfastBusyResponse")
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static final class ServletBusyResponse implements AopInfrastructureBean {

        @ExceptionHandler({BusyException.class, NotAcquiredException.class})
        void busy(HttpServletResponse response) throws IOException {
            response.sendError(HttpStatus.CONFLICT.value(), "Somebody else is at work on this. Try again later.");
        }
    }

    @ControllerAdvice(name = "holdfastBusyResponse")
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static final class ReactiveBusyResponse implements AopInfrastructureBean {

        @ExceptionHandler({BusyException.class, NotAcquiredException.class})
        ResponseEntity<Void> busy() {
            return ResponseEntity.status(HttpStatus.CONFLICT).build();
        }
    }
}
