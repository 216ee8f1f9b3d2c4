package dev.holdfast.spring.boot;

import dev.holdfast.spring.BusyException;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.ResponseStatus;

/** What a web client gets while others hold a lock: 409, and not 500. Handlers of the application come first. */
@AutoConfiguration
@ConditionalOnWebApplication
@ConditionalOnClass(ControllerAdvice.class)
final class HoldfastWebAutoConfiguration {

    /** Created by Spring. */
    HoldfastWebAutoConfiguration() {}

    @Bean
    BusyResponse holdfastBusyResponse() {
        return new BusyResponse();
    }

    /**
     * Not an annotation of the exception itself: the compiler would warn all who use that and have no web application.
     */
    @ControllerAdvice
    static final class BusyResponse {

        private BusyResponse() {}

        @ExceptionHandler(BusyException.class)
        @ResponseStatus(code = HttpStatus.CONFLICT, reason = "Somebody else is at work on this. Try again later.")
        void busy() {}
    }
}
