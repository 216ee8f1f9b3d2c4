package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.holdfast.Holdfast;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.internal.ScriptAccess;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.RedisServer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The health check on a server that refuses writes. */
class HealthCheckTest {

    private final List<Script> sent = new CopyOnWriteArrayList<>();

    private RedisTransport recording(RedisTransport transport) {
        return new ForwardingTransport(transport) {
            @Override
            protected RedisTransport node(RedisTransport node) {
                return recording(node);
            }

            @Override
            public CompletionStage<List<String>> eval(Script script, List<String> keys, List<String> args) {
                sent.add(script);
                return super.eval(script, keys, args);
            }
        };
    }

    @Test
    void countsAsAReadSoThatItEndsNoWriteOutage() {
        try (RedisServer server = RedisServer.start();
                RedisTransport transport = recording(LettuceTransport.connect(server.uri()));
                Holdfast holdfast = Holdfast.over(transport)) {
            assertThat(new HealthCheck(holdfast, null).run().failure()).isNull();
            assertThat(sent)
                    .filteredOn(script -> script.toString().contains("health"))
                    .singleElement()
                    .matches(ScriptAccess::isReadOnly);
        }
    }

    @Test
    void reportsRefusedWritesFromRedis7On() {
        try (RedisServer server = RedisServer.start();
                Holdfast holdfast = Holdfast.connect(server.uri())) {
            assumeFalse(holdfast.transport().server().isOlderThan(7, 0));
            server.config("min-replicas-to-write", "1");
            assertThat(new HealthCheck(holdfast, null).run().failure()).hasMessageContaining("NOREPLICAS");
        }
    }
}
