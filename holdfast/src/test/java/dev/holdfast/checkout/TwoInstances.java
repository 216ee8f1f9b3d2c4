package dev.holdfast.checkout;

import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Two instances of an application on one Redis server. One of them connects through a proxy that injects faults. */
@Timeout(120)
@Tag("long")
abstract class TwoInstances {

    static final Duration GENEROUS = Duration.ofSeconds(30);
    static final Duration LONG_TTL = Duration.ofMinutes(10);
    static final Duration SHORT_TTL = Duration.ofMillis(50);

    private final Map<String, Runnable> beforeScript = new ConcurrentHashMap<>();

    final RedisServer server = RedisServer.start();
    final FaultProxy proxy = new FaultProxy(server);
    final Holdfast direct =
            Holdfast.builder(server.uri()).connectTimeout(GENEROUS).connect();
    final Holdfast proxied = connectThroughProxy(GENEROUS);

    @AfterEach
    final void close() {
        proxied.close();
        direct.close();
        proxy.close();
        server.close();
    }

    /** A client that soon gives up in an outage. */
    final Holdfast impatient() {
        return connectThroughProxy(Duration.ofMillis(500));
    }

    /** Runs the action once, just before a client sends this script through the proxy. */
    final void before(String script, Runnable action) {
        beforeScript.put(script, action);
    }

    final void loseReplyOf(String script) {
        before(script, () -> proxy.swallowNextReply(FaultProxy.Cut.RST));
    }

    /** The client cannot reconnect until {@code proxy.pass()}. */
    final void loseReplyAndConnectionAt(String script) {
        before(script, () -> {
            proxy.refuse();
            proxy.swallowNextReply(FaultProxy.Cut.RST);
        });
    }

    private Holdfast connectThroughProxy(Duration patience) {
        Holdfast client = Holdfast.builder(proxy.uri())
                .connectTimeout(GENEROUS)
                .patience(patience)
                .transport(this::intercept)
                .connect();
        // A new client still awaits replies to its own checks of the server, which the proxy could drop in place of a
        // script's. Replies arrive in order, so none is pending after this read.
        await().pollDelay(Duration.ZERO)
                .atMost(GENEROUS)
                .ignoreExceptions()
                .until(client.counter("unused")::get, value -> value == 0);
        return client;
    }

    private RedisTransport intercept(RedisTransport inner) {
        Class<?>[] types = {RedisTransport.class};
        return (RedisTransport) Proxy.newProxyInstance(getClass().getClassLoader(), types, (self, method, args) -> {
            if (method.getName().startsWith("eval") && args[0] instanceof Script script) {
                for (String name : Set.copyOf(beforeScript.keySet())) {
                    if (!script.toString().contains(name)) continue;
                    // Otherwise the lost reply could be NOSCRIPT, and nothing would have been written.
                    server.command("SCRIPT", "LOAD", script.text(inner.server()));
                    beforeScript.remove(name).run();
                }
            }
            return method.invoke(inner, args);
        });
    }
}
