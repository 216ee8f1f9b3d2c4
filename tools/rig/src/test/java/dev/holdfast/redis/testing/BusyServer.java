package dev.holdfast.redis.testing;

import dev.holdfast.rig.RedisClient;
import java.net.URI;
import org.awaitility.Awaitility;

/** An endless script, during which a server refuses most commands with BUSY, until this is closed. */
public final class BusyServer implements AutoCloseable {

    private final RedisServer server;
    private final RedisClient somebody;

    public BusyServer(RedisServer server) {
        this.server = server;
        server.config("lua-time-limit", "10");
        somebody = new RedisClient(URI.create(server.uri()));
        somebody.send("EVAL", "while true do end", "0");
        Awaitility.await("the server to be busy")
                .until(() -> server.command("PING").startsWith("-BUSY"));
    }

    @Override
    public void close() {
        server.command("SCRIPT", "KILL");
        somebody.receive();
        somebody.close();
    }
}
