package dev.holdfast.redis;

import static dev.holdfast.redis.testing.Stages.failure;
import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.internal.ScriptAccess;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.AnyClient;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.VanishingHost;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** How a socket ends that is given up with a command in flight. Only an abort keeps the kernel from delivering the command later. */
@Timeout(120)
@Tag("long")
class LateCommandTest {

    private static final Script WRITE = Script.of("write", "return {ARGV[1]}");
    private static final Script RELEASE = WRITE.asUpkeep();
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofMinutes(1);

    @AutoClose
    private final VanishingHost host = new VanishingHost(RedisServer.shared().address());

    private static CompletionStage<List<String>> send(RedisTransport transport, Script script) {
        return transport.eval(script, List.of(), List.of("1"));
    }

    private CompletionStage<List<String>> sendInVain(RedisTransport transport, Script script) {
        join(send(transport, WRITE));
        host.vanish();
        CompletionStage<List<String>> reply = send(transport, script);
        await().until(() -> host.unanswered() > 0);
        return reply;
    }

    private void assertAborted() {
        await().until(() -> host.aborted() + host.closedInOrder() > 0);
        assertThat(host.aborted()).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void aSilentConnectionIsAborted(AnyClient client) {
        try (RedisTransport transport = client.connect(host.uri(), TIMEOUT)) {
            CompletionStage<?> write = sendInVain(transport, WRITE);
            CompletionStage<?> renewal = send(transport, WRITE.asRenewal());
            host.moveAddress();
            assertThat(List.of(failure(write), failure(renewal))).hasOnlyElementsOfType(OutcomeUnknownException.class);
            assertAborted();
        }
    }

    @Test
    void soIsOneWhoseOnlyCommandIsAWrite() {
        try (RedisTransport transport = AnyClient.BUILT_IN.connect(host.uri(), TIMEOUT)) {
            int connections = host.accepted();
            var _ = sendInVain(transport, WRITE);
            host.moveAddress();
            assertAborted();
            await("a probe and a reconnect").until(() -> host.accepted() >= connections + 2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aResetAbortsEvenARelease(AnyClient client) {
        try (RedisTransport transport = client.connect(host.uri(), LONG)) {
            var _ = sendInVain(transport, RELEASE);
            host.moveAddress();
            transport.reset();
            assertAborted();
        }
    }

    @ParameterizedTest
    @EnumSource
    void closingAbortsAWriteThatHasTimedOut(AnyClient client) {
        try (RedisTransport transport = client.connect(host.uri(), TIMEOUT)) {
            assertThat(failure(sendInVain(transport, WRITE))).isInstanceOf(OutcomeUnknownException.class);
        }
        assertAborted();
    }

    /** Redisson always runs the script. */
    @ParameterizedTest
    @EnumSource(names = {"BUILT_IN", "LETTUCE", "JEDIS"})
    void closingAbortsAPlainIncrement(AnyClient client) {
        Script add = WRITE.orCommand("INCRBY", 0);
        List<String> keys = List.of("late-increment");
        List<String> args = List.of("0", "number");
        try (RedisTransport transport = client.connect(host.uri(), LONG)) {
            join(send(transport, add));
            await("INCRBY and its PING to replace the script")
                    .until(() -> join(transport.evalsha(add, keys, args)).equals(List.of("0", "number")));
            host.vanish();
            var _ = transport.evalsha(add, keys, args);
            await().until(() -> host.unanswered() > 0);
        }
        assertAborted();
    }

    @ParameterizedTest
    @EnumSource
    void closingAbortsARenewal(AnyClient client) {
        try (RedisTransport transport = client.connect(host.uri(), LONG)) {
            var _ = sendInVain(transport, WRITE.asRenewal());
        }
        assertAborted();
    }

    @ParameterizedTest
    @EnumSource
    void closingLetsAReleaseAndQueriesArriveLate(AnyClient client) {
        try (RedisTransport transport = client.connect(host.uri(), LONG)) {
            var unusedRelease = sendInVain(transport, RELEASE);
            var unusedQuery = send(transport, WRITE.asReading());
            var unusedProbe = send(transport, ScriptAccess.asProbe(WRITE));
        }
        await().until(() -> host.aborted() + host.closedInOrder() > 0);
        assertThat(host.aborted()).isZero();
    }

    @Test
    void aSocketThatRedissonGivesUpItselfIsAborted() {
        Config config = ClientLibrary.config(host.uri());
        config.useSingleServer().setPingConnectionInterval(500);
        RedissonClient client = Redisson.create(config);
        try (RedisTransport transport = RedissonTransport.of(client, LONG)) {
            var _ = sendInVain(transport, WRITE);
            // No probe gets a reply, so the transport drops nothing.
            await().until(() -> host.aborted() == 1 && host.closedInOrder() > 0);
        } finally {
            ClientLibrary.end(client);
        }
    }

    @Test
    void anApplicationKeepsItsCustomizerAndItsOwnSocketsCloseInOrder() {
        AtomicInteger customized = new AtomicInteger();
        ClientResources resources = ClientResources.builder()
                .nettyCustomizer(new NettyCustomizer() {
                    @Override
                    public void afterChannelInitialized(Channel channel) {
                        customized.incrementAndGet();
                    }
                })
                .build();
        try (RedisClient client = RedisClient.create(resources, host.uri());
                RedisTransport transport = LettuceTransport.of(client)) {
            join(send(transport, WRITE));
            assertThat(customized).hasValue(1);
            try (StatefulRedisConnection<String, String> own = client.connect()) {
                host.vanish();
                var _ = own.async().set("key", "value");
                await().until(() -> host.unanswered() > 0);
            }
            await().until(() -> host.closedInOrder() > 0);
            assertThat(host.aborted()).isZero();
        } finally {
            var _ = resources.shutdown();
        }
    }
}
