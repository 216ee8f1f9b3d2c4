package dev.holdfast.spring.boot;

import io.micrometer.tracing.Tracer;
import org.springframework.beans.factory.BeanFactory;

/** The application's tracers. Loaded only where Micrometer Tracing is. */
final class Tracers {

    private Tracers() {}

    /** Without a bridge to Brave or OpenTelemetry, Spring Boot declares the no-op tracer, which does not count. */
    static boolean existIn(BeanFactory beans) {
        return beans.getBeanProvider(Tracer.class).stream().anyMatch(tracer -> !Tracer.NOOP.equals(tracer));
    }
}
