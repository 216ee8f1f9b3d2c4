package dev.holdfast.redis.testing;

import dev.holdfast.redis.Credentials;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;

/**
 * A server whose passwords expire, as the tokens of IAM and Entra ID do. A connection ends as soon as its last login is older than
 * a password lives.
 */
public final class ExpiringPasswords implements AutoCloseable {

    private static final String USER = "tenant";

    private final RedisServer server = RedisServer.start();
    private final Duration lifetime;
    private final CommandProxy proxy;

    /** The valid ones, oldest first. */
    private final Deque<String> passwords = new ArrayDeque<>();

    private long lastIssued;
    private int issued;

    public ExpiringPasswords(Duration lifetime) {
        this.lifetime = lifetime;
        server.command("ACL", "SETUSER", USER, "on", "~*", "&*", "+@all");
        proxy = new CommandProxy(server, new CommandProxy.Changes() {
            @Override
            public List<String> command(List<String> words) {
                return words;
            }

            @Override
            public Duration longestLogin() {
                return lifetime;
            }
        });
    }

    /** The address for clients, without user and password. */
    public String uri() {
        return proxy.uri();
    }

    /** The present user and password. There is a new one after half the lifetime of the last. */
    public synchronized Credentials current() {
        if (passwords.isEmpty() || System.nanoTime() - lastIssued > lifetime.toNanos() / 2) {
            lastIssued = System.nanoTime();
            issued++;
            passwords.add(UUID.randomUUID().toString());
            server.command("ACL", "SETUSER", USER, ">" + passwords.getLast());
            if (passwords.size() > 2) server.command("ACL", "SETUSER", USER, "<" + passwords.remove());
        }
        return new Credentials(USER, passwords.getLast());
    }

    public void publish(String channel, String message) {
        server.command("PUBLISH", channel, message);
    }

    /** How many passwords there have been. */
    public synchronized int issued() {
        return issued;
    }

    /** How many connections clients have opened. */
    public int connections() {
        return proxy.accepted();
    }

    /** The ids of the clients' open connections. */
    public List<String> connectionIds() {
        return server.command("CLIENT", "LIST")
                .lines()
                .filter(line -> line.contains(" user=" + USER))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    @Override
    public void close() {
        proxy.close();
        server.close();
    }
}
