package dev.holdfast.spring.boot;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Prints why the client could not be set up. Before Spring Boot's own, which would explain the cause instead. */
@Order(Ordered.HIGHEST_PRECEDENCE + 1)
final class StartFailureAnalyzer extends AbstractFailureAnalyzer<HoldfastStartException> {

    /** Created by Spring Boot. */
    StartFailureAnalyzer() {}

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, HoldfastStartException cause) {
        return new FailureAnalysis(String.valueOf(cause.getMessage()), cause.action(), cause);
    }
}
