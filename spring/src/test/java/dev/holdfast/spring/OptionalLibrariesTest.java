package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.spring.boot.HoldfastAutoConfiguration;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ClassUtils;

/** Uses a JVM for each class path: a {@code FilteredClassLoader} would not hide a library from the linker. */
@Tag("long")
class OptionalLibrariesTest {

    @ParameterizedTest
    @CsvSource({
        "spring-tx,uri",
        "spring-web,uri",
        "spring-webflux,uri",
        "reactor|reactive|lettuce|redisson|rxjava,memory",
        "lettuce,jedis"
    })
    void anApplicationWithoutAnOptionalLibraryStartsAndLocks(String absent, String client, @TempDir Path directory)
            throws Exception {
        String[] all = System.getProperty("java.class.path").split(File.pathSeparator, -1);
        List<String> kept = Arrays.stream(all)
                .filter(entry -> !new File(entry).getName().matches("(" + absent + ").*"))
                .toList();
        assertThat(kept).hasSizeLessThan(all.length);
        Path output = directory.resolve("output");
        Process application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dholdfast.uri="
                                + (client.equals("uri") ? RedisServer.shared().uri() : ""),
                        "-cp",
                        String.join(File.pathSeparator, kept),
                        Application.class.getName(),
                        client,
                        RedisServer.shared().uri())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(application.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(application.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            application.destroyForcibly();
        }
    }

    /** Apart from the application, because Spring Data needs spring-tx. */
    static final class JedisFactory {

        private JedisFactory() {}

        static void register(AnnotationConfigApplicationContext context, URI server) {
            context.registerBean(
                    JedisConnectionFactory.class,
                    () -> new JedisConnectionFactory(
                            new RedisStandaloneConfiguration(server.getHost(), server.getPort())));
        }
    }

    static class Application {
        @Locked("optional")
        public Object respond() {
            return ClassUtils.isPresent("org.springframework.http.ResponseEntity", null)
                    ? ResponseEntity.ok("text")
                    : "text";
        }

        public static void main(String[] args) {
            try (Logs logs = Logs.of("dev.holdfast");
                    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
                // Lettuce needs Reactor.
                if (args[0].equals("memory")) context.registerBean(Holdfast.class, () -> Holdfast.inMemory());
                if (args[0].equals("jedis")) JedisFactory.register(context, URI.create(args[1]));
                context.register(Application.class, HoldfastAutoConfiguration.class);
                context.refresh();
                assertThat(context.getBean(Application.class).respond())
                        .asString()
                        .contains("text");
                boolean held = context.getBean(LockTemplate.class).call("optional", Lease::isHeld);
                assertThat(held).isTrue();
                context.getBean(Holdfast.class)
                        .lock("optional")
                        .acquireUninterruptibly()
                        .close();
                // The client logs a listener's linkage error instead of throwing it.
                assertThat(logs.warnings()).noneMatch(warning -> warning.contains("NoClassDefFoundError"));
            }
        }
    }
}
