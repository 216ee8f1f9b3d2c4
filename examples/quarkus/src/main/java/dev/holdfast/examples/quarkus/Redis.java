package dev.holdfast.examples.quarkus;

import dev.holdfast.Holdfast;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** One client for the application. */
@Singleton
public class Redis {

    @Startup // connects at startup, not on the event loop of the first request
    @Produces
    @Singleton
    Holdfast holdfast(@ConfigProperty(name = "holdfast.uri", defaultValue = "redis://localhost:6379") String uri) {
        return Holdfast.connect(uri);
    }

    void close(@Disposes Holdfast holdfast) {
        holdfast.close();
    }
}
