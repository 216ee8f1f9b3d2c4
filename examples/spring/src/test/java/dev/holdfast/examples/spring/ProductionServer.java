package dev.holdfast.examples.spring;

import dev.holdfast.redis.testing.Authority;
import dev.holdfast.rig.FoundServer;
import dev.holdfast.rig.Ports;
import dev.holdfast.rig.ServerProcess;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Redis server or a Sentinel, started from the files in {@code production/} as {@code docs/production.md} says. */
final class ProductionServer implements AutoCloseable {

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

    final int port = Ports.free();

    private final ServerProcess process =
            new ServerProcess(FoundServer.redisProgram().path());
    private final RedisClient operator;
    private final String password;

    /** @param variables those that all servers share. The first server is the primary, and adds its address */
    ProductionServer(Path folder, Authority authority, Map<String, String> variables, String... files)
            throws IOException {
        variables.putIfAbsent("PRIMARY_HOST", "localhost");
        variables.putIfAbsent("PRIMARY_PORT", Integer.toString(port));
        Path data = Files.createDirectory(folder.resolve("server " + port));
        Map<String, String> own = new HashMap<>(variables);
        own.putAll(Map.of("HOST", "localhost", "PORT", Integer.toString(port), "DATA_DIR", data.toString()));
        StringBuilder settings = new StringBuilder();
        for (String file : files) settings.append(envsubst(Files.readString(Path.of("production", file)), own));
        String file = Files.writeString(data.resolve(files[0]), settings).toString();
        process.runWith(files[0].equals("sentinel.conf") ? List.of(file, "--sentinel") : List.of(file));

        password = variables.get("OPERATOR_PASSWORD");
        operator = RedisClient.create();
        operator.setOptions(ClientOptions.builder()
                .autoReconnect(false)
                .sslOptions(SslOptions.builder()
                        .trustManager(authority.certificates("ca").toFile())
                        .keyManager(
                                authority.certificates("client").toFile(),
                                authority.key("client").toFile(),
                                null)
                        .build())
                .build());
    }

    private static String envsubst(String text, Map<String, String> variables) {
        return VARIABLE.matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(Objects.requireNonNull(variables.get(found.group(1)), found.group())));
    }

    /** Runs commands as the operator, on a new connection: a failover closes the open ones. */
    <T> T run(Function<RedisCommands<String, String>, T> commands) {
        if (!process.isAlive()) throw new AssertionError("the server has exited: " + process.lastWords());
        RedisURI uri = RedisURI.Builder.redis("localhost", port)
                .withSsl(true)
                .withAuthentication("operator", password)
                .build();
        try (StatefulRedisConnection<String, String> connection = operator.connect(uri)) {
            return commands.apply(connection.sync());
        }
    }

    String info() {
        return run(RedisCommands::info);
    }

    void kill() {
        process.kill();
    }

    @Override
    public void close() {
        process.close();
        operator.shutdown();
    }
}
