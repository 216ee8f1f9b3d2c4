package dev.holdfast.cli;

import dev.holdfast.redis.NamespacedTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.redis.jedis.connection.JedisConnector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.JedisClientConfig;

/** Where Redis is: every subcommand has these options. */
public final class ServerOptions {

    private static final JedisClientConfig SETTINGS =
            DefaultJedisClientConfig.builder().clientName("holdfast-cli").build();

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    @Option(
            names = "--redis",
            paramLabel = "URI",
            description = "The server, such as redis://localhost:6379. Other users of this host see the arguments of a"
                    + " command: write a password into HOLDFAST_URI or a file.")
    private @Nullable String uri;

    @Option(
            names = "--redis-file",
            paramLabel = "FILE",
            description = "A file with the URI of the server in its first line.")
    private @Nullable Path file;

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "The namespace of the applications, if they have one.")
    private @Nullable String namespace;

    /** The address from the options, the environment or a file, in this order. */
    ServerUri uri() {
        Map<String, String> environment = System.getenv();
        try {
            if (uri != null) return ServerUri.parse(uri);
            if (file != null) return read(file);
            String given = environment.getOrDefault("HOLDFAST_URI", "");
            if (!given.isBlank()) return ServerUri.parse(given);
            String givenFile = environment.getOrDefault("HOLDFAST_URI_FILE", "");
            if (!givenFile.isBlank()) return read(Path.of(givenFile));
            Optional<Path> found = usualFiles(environment).filter(Files::exists).findFirst();
            return found.isPresent() ? read(found.get()) : ServerUri.parse("redis://localhost:6379");
        } catch (IllegalArgumentException e) {
            throw Failure.usage(String.valueOf(e.getMessage()));
        }
    }

    private static Stream<Path> usualFiles(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", "/");
        return Stream.of(
                Path.of(environment.getOrDefault("XDG_CONFIG_HOME", home + "/.config"), "holdfast", "uri"),
                Path.of("/etc/holdfast/uri"));
    }

    private static ServerUri read(Path file) {
        try (Stream<String> lines = Files.lines(file)) {
            return ServerUri.parse(lines.map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .findFirst()
                    .orElseThrow(() -> Failure.usage(file + " has no URI in it")));
        } catch (IOException e) {
            throw Failure.usage("cannot read " + file + ": " + e.getClass().getSimpleName());
        }
    }

    JedisConnector connector() {
        ServerUri uri = uri();
        try {
            return new JedisConnector(uri, SETTINGS, CONNECT_TIMEOUT, uri.timeout());
        } catch (IllegalArgumentException e) {
            throw Failure.usage(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Connects to the server.
     *
     * @throws dev.holdfast.lock.BackendUnavailableException if it is unreachable or refuses
     */
    RedisTransport connect() {
        String name = namespace();
        JedisConnector connector = connector();
        return name == null ? connector.open() : NamespacedTransport.in(name).apply(connector.open());
    }

    /** The namespace of the applications; null if they have none. */
    @Nullable
    String namespace() {
        String name = Optional.ofNullable(namespace).orElseGet(() -> System.getenv("HOLDFAST_NAMESPACE"));
        return name == null || name.isBlank() ? null : name;
    }
}
