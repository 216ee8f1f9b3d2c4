package dev.holdfast.redis.testing;

import dev.holdfast.rig.RedisClient;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Records every command that a server runs, also within scripts. */
public final class Monitor implements AutoCloseable {

    private static final String END = "end of what was heard";

    private final RedisServer server;
    private final RedisClient client;

    /** Starts recording. */
    public Monitor(RedisServer server) {
        this.server = server;
        this.client = new RedisClient(URI.create(server.uri()));
        client.command("MONITOR");
    }

    /** Returns the commands since the last call, one per line. */
    public List<String> commands() {
        server.command("ECHO", END);
        List<String> received = new ArrayList<>();
        for (String line = client.receive(); !line.contains(END); line = client.receive()) received.add(line);
        return received;
    }

    @Override
    public void close() {
        client.close();
    }
}
