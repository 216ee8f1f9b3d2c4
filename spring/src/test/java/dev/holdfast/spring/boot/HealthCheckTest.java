package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.holdfast.Holdfast;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.internal.ErrorReply;
import dev.holdfast.redis.internal.ScriptAccess;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.CommandProxy;
import dev.holdfast.redis.testing.HostedRedis;
import dev.holdfast.redis.testing.RedisServer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The health check on servers that refuse writes or scripts. */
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

    @Tag("long")
    @ParameterizedTest
    @EnumSource(ClientLibrary.class)
    void theRefusalOfAScriptWithoutKeysCountsAsAReply(ClientLibrary library) {
        try (HostedRedis service = HostedRedis.start(HostedRedis.Service.SERVERLESS);
                Holdfast holdfast = Holdfast.over(library.connect(service.uri()))) {
            for (int i = 0; i < 2; i++) {
                HealthCheck.Result result = new HealthCheck(holdfast, null).run();
                assertThat(result.failure()).isNull();
                assertThat(result.details()).containsKeys("version", "roundTrip");
            }
            assertThatThrownBy(() -> holdfast.transport()
                            .nodes()
                            .get(0)
                            .eval(Script.of("keyless", "return {}"), List.of(), List.of())
                            .toCompletableFuture()
                            .join())
                    .matches(failure -> ErrorReply.is(failure, ErrorReply.Kind.UNKNOWN));
        }
    }

    @Test
    void anyOtherErrorIsAFailure() {
        for (String error : List.of("ERR upstream failure", "NOPERM this user may not run scripts")) {
            AtomicBoolean failing = new AtomicBoolean();
            try (CommandProxy proxy = CommandProxy.replacingReplies(
                            RedisServer.shared(),
                            reply -> failing.get() && reply.contains("PONG") ? '-' + error + "\r\n" : reply);
                    Holdfast holdfast = Holdfast.connect(proxy.uri())) {
                assertThat(new HealthCheck(holdfast, null).run().failure()).isNull();
                failing.set(true);
                assertThat(new HealthCheck(holdfast, null).run().failure()).hasMessageContaining(error);
            }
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
