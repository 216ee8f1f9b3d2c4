package dev.holdfast.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.holdfast.Holdfast;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ManualCompiler;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.push.PushRegistryConfig;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Pushes metrics to a receiver with the settings of docs/operate/monitoring.md. The POM gives this test its own class path. */
@Tag("otlp")
@Tag("long")
@Timeout(120)
class OtlpRecipeTest {

    private static final Path PAGE = Path.of("../docs/operate/monitoring.md");

    /** In protobuf, an attribute's key is followed by two field headers with their lengths, and then by the value. */
    private static final Pattern INSTANCE_ID = Pattern.compile("service\\.instance\\.id\\x12.\\x0a(.)", Pattern.DOTALL);

    /** Compiled by the test, because the OTLP registry is not on the module's class path. */
    private static final String WITHOUT_BOOT = """
            import io.micrometer.core.instrument.Clock;
            import io.micrometer.registry.otlp.*;
            import java.time.Duration;
            import java.util.Map;
            import java.util.concurrent.TimeUnit;

            public class Registry extends OtlpMeterRegistry {
                public Registry(String url) {
                    super(new OtlpConfig() {
                        @Override public String get(String key) { return null; }
                        @Override public String url() { return url; }
                        @Override public TimeUnit baseTimeUnit() { return TimeUnit.SECONDS; }
                        @Override public Duration step() { return Duration.ofMillis(100); }
                        @Override public Map<String, String> resourceAttributes() { return Map.of("service.instance.id", "shop-1"); }
                    }, Clock.SYSTEM);
                }
            }
            """;

    /** Protobuf messages, with one character for each byte. */
    private final BlockingQueue<String> exports = new LinkedBlockingQueue<>();

    private HttpServer receiver;
    private String url;
    private LocalRedis redis;

    @EnableAutoConfiguration
    static class Application {}

    @BeforeEach
    void start() throws IOException, URISyntaxException {
        redis = LocalRedis.start();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        receiver = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
        receiver.createContext("/v1/metrics", exchange -> {
            try (exchange) {
                exports.add(new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
                exchange.sendResponseHeaders(200, -1);
            }
        });
        receiver.start();
        int port = receiver.getAddress().getPort();
        url = new URI("http", null, loopback.getHostAddress(), port, "/v1/metrics", null, null).toString();
    }

    @AfterEach
    void stop() {
        receiver.stop(0);
        redis.close();
    }

    @Test
    void eachInstanceExportsItsOwnId() throws IOException {
        List<String> first = instanceIds(exportedWith(printed()));
        List<String> second = instanceIds(exportedWith(printed()));

        assertThat(first).hasSize(1);
        assertThat(second).hasSize(1).doesNotContainAnyElementsOf(first);
    }

    @Test
    void timersAndTheirMaximaAreExportedInSeconds() throws IOException {
        assertThat(exportedWith(printed()))
                .contains("holdfast.lock.acquire.max", "seconds")
                .doesNotContain("milliseconds");
    }

    @Test
    void theStepIsTheIntervalThatGrafanaAssumes() throws IOException {
        try (ConfigurableApplicationContext instance = instance(printed())) {
            assertThat(instance.getBean(PushRegistryConfig.class).step()).isEqualTo(Duration.ofSeconds(15));
        }
    }

    @Test
    void withoutThePropertiesBootExportsMillisecondsAndNoId() {
        assertThat(exportedWith(new Properties()))
                .contains("holdfast.lock.acquire", "milliseconds")
                .doesNotContain("service.instance.id");
    }

    @Test
    void theMethodsOfOtlpConfigDoTheSameWithoutBoot(@TempDir Path classes) throws Exception {
        assertThat(Files.readString(PAGE)).contains("`baseTimeUnit()`", "`step()`", "`resourceAttributes()`");
        try (URLClassLoader loader = ManualCompiler.load(classes, "Registry", WITHOUT_BOOT)) {
            MeterRegistry registry = (MeterRegistry)
                    loader.loadClass("Registry").getConstructor(String.class).newInstance(url);
            try {
                registry.timer("wait").record(Duration.ofSeconds(1));
                // The registry is still open, so these are periodic exports.
                for (int step = 0; step < 4; step++) {
                    String export = exports.take();
                    assertThat(instanceIds(export)).containsExactly("shop-1");
                    assertThat(export).contains("seconds").doesNotContain("milliseconds");
                }
            } finally {
                registry.close();
            }
        }
    }

    private static Properties printed() throws IOException {
        String block = Pattern.compile("```properties\n([^`]*otlp[^`]*)```")
                .matcher(Files.readString(PAGE))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        Properties properties = new Properties();
        properties.load(new StringReader(block));
        return properties;
    }

    private ConfigurableApplicationContext instance(Properties properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(properties)
                .properties("logging.level.root=warn")
                .run("--spring.data.redis.url=" + redis.uri(), "--management.otlp.metrics.export.url=" + url);
    }

    /** Returns all exports of an instance that takes one lock. The registry pushes a last time when it closes. */
    private String exportedWith(Properties properties) {
        exports.clear();
        try (ConfigurableApplicationContext instance = instance(properties)) {
            instance.getBean(Holdfast.class)
                    .lock("order:1")
                    .tryAcquire()
                    .orElseThrow()
                    .close();
        }
        return String.join("", exports);
    }

    private static List<String> instanceIds(String export) {
        return INSTANCE_ID
                .matcher(export)
                .results()
                .map(header -> export.substring(
                        header.end(), header.end() + header.group(1).charAt(0)))
                .distinct()
                .toList();
    }
}
