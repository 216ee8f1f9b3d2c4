package dev.holdfast.examples.micronaut;

import dev.holdfast.Holdfast;
import io.micronaut.context.annotation.Bean;
import io.micronaut.context.annotation.Context;
import io.micronaut.context.annotation.Factory;
import io.micronaut.context.annotation.Value;

/** One client for the application. */
@Factory
public class Redis {

    @Context // connects at startup, not on the event loop of the first request
    @Bean(preDestroy = "close")
    Holdfast holdfast(@Value("${holdfast.uri:`redis://localhost:6379`}") String uri) {
        return Holdfast.connect(uri);
    }
}
