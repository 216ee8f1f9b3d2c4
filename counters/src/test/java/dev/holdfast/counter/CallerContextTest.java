package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Under real Java agents, the work and the continuation of a call see their own caller's context, and no other. */
@Tag("slow")
@Tag("long")
class CallerContextTest {

    private static String wrongCalls(String agent, String jar, String... properties) throws IOException {
        List<String> options = new ArrayList<>(ChildJvm.SHORT_LIVED);
        options.add("-javaagent:"
                + Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .filter(path -> path.contains(jar))
                        .findFirst()
                        .orElseThrow());
        options.addAll(List.of(properties));
        try (ChildJvm jvm = ChildJvm.start(null, options, CallerContextProgram.class, agent)) {
            return jvm.await("wrong", Duration.ofMinutes(2));
        }
    }

    @Test
    void transmittableThreadLocalsStayWithTheirCaller() throws IOException {
        assertThat(wrongCalls("ttl", "transmittable-thread-local")).isEqualTo("[]");
    }

    @Test
    void openTelemetryContextsStayWithTheirCaller() throws IOException {
        // Without exporters and cloud resource providers, the agent connects to nothing.
        assertThat(wrongCalls(
                        "otel",
                        "opentelemetry-javaagent",
                        "-Dotel.traces.exporter=none",
                        "-Dotel.metrics.exporter=none",
                        "-Dotel.logs.exporter=none",
                        "-Dotel.java.enabled.resource.providers=io.opentelemetry.sdk.autoconfigure.EnvironmentResourceProvider",
                        "-Dotel.resource.providers.aws.enabled=false",
                        "-Dotel.resource.providers.gcp.enabled=false",
                        "-Dotel.resource.providers.azure.enabled=false"))
                .isEqualTo("[]");
    }
}
