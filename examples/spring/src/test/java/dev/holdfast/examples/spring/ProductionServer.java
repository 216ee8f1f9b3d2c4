package dev.holdfast.examples.spring;

import dev.holdfast.redis.testing.Authority;
import dev.holdfast.rig.FoundServer;
import dev.holdfast.rig.Ports;
import dev.holdfast.rig.ServerProcess;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.ObjectOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;

/** A Redis server or a Sentinel, started from the files in {@code production/} as {@code docs/operate/production.md} says. */
final class ProductionServer implements AutoCloseable {

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

    final int port = Ports.free();

    private final ServerProcess process =
            new ServerProcess(FoundServer.redisProgram().path());
    private final RedisClient operator;
    private final Map<String, String> variables;
    private StatefulRedisConnection<String, String> terminal;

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

        this.variables = variables;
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
        try (StatefulRedisConnection<String, String> connection =
                connect("operator", variables.get("OPERATOR_PASSWORD"))) {
            return commands.apply(connection.sync());
        }
    }

    /** Runs a command as it is typed into {@code redis-cli}, which keeps its connection, and throws if it fails. */
    void type(String line) {
        type(List.of(line.split(" ")));
    }

    void type(List<String> words) {
        ProtocolKeyword command = new Keyword(words.get(0));
        CommandArgs<String, String> arguments =
                new CommandArgs<>(StringCodec.UTF8).addValues(words.subList(1, words.size()));
        if (terminal == null || !terminal.isOpen()) terminal = connect("operator", variables.get("OPERATOR_PASSWORD"));
        terminal.sync().dispatch(command, new ObjectOutput<>(StringCodec.UTF8), arguments);
    }

    boolean accepts(String user, String password) {
        try {
            connect(user, password).close();
            return true;
        } catch (RedisConnectionException e) {
            if (String.valueOf(e.getCause()).contains("WRONGPASS")) return false;
            throw e;
        }
    }

    /** Whether a new connection gets a certificate of this authority. */
    boolean isCertifiedBy(Authority authority) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) authority.context(true, true).getSocketFactory().createSocket("localhost", port)) {
            socket.startHandshake();
            return true;
        } catch (SSLHandshakeException e) {
            return false;
        }
    }

    private StatefulRedisConnection<String, String> connect(String user, String password) {
        return operator.connect(RedisURI.Builder.redis("localhost", port)
                .withSsl(true)
                .withAuthentication(user, password)
                .build());
    }

    private record Keyword(String word) implements ProtocolKeyword {
        @Override
        public byte[] getBytes() {
            return word.getBytes(StandardCharsets.US_ASCII);
        }
    }

    String info() {
        return run(RedisCommands::info);
    }

    void kill() {
        process.kill();
    }

    void restart() {
        if (terminal != null) terminal.close();
        terminal = null;
        process.kill();
        process.restart();
    }

    @Override
    public void close() {
        process.close();
        operator.shutdown();
    }
}
