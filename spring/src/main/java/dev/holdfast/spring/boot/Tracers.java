package dev.holdfast.spring.boot;

import io.micrometer.tracing.Tracer;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactory;

/** The application's tracers. Loaded only where Micrometer Tracing is. */
final class Tracers {

    private Tracers() {}

    /** Without a bridge to Brave or OpenTelemetry, Spring Boot declares the no-op tracer, which does not count. */
    static boolean existIn(BeanFactory beans) {
        try {
            return beans.getBeanProvider(Tracer.class).stream().anyMatch(tracer -> !Tracer.NOOP.equals(tracer));
        } catch (BeanCreationException e) {
            // A tracer that depends on Holdfast cannot be created yet, and is not the no-op tracer.
            if (e.contains(BeanCurrentlyInCreationException.class)) return true;
            throw e;
        }
    }
}
