package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.protocol.ProtocolVersion;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that reaches the primary by a name or a proxy, with a connection for commands and another for messages. */
@Timeout(60)
@Tag("long")
class RedisSwitchOverTest {

    private static final Script WRITE = Script.of("write", "return {redis.call('SET', KEYS[1], '1')['ok'], ARGV[1]}");

    private final RedisServer first = RedisServer.start();
    private final FaultProxy name = new FaultProxy(first);
    private final List<String> heard = new CopyOnWriteArrayList<>();
    private final RedisClient lettuce = RedisClient.create(name.uri());
    private final RedisTransport transport = connect();

    /** With RESP3 Lettuce needs only one connection. */
    private RedisTransport connect() {
        if (ClientLibrary.chosen() != ClientLibrary.LETTUCE)
            return ClientLibrary.chosen().connect(name.uri());
        lettuce.setOptions(
                ClientOptions.builder().protocolVersion(ProtocolVersion.RESP2).build());
        return LettuceTransport.of(lettuce);
    }

    @AfterEach
    void close() {
        transport.close();
        lettuce.shutdown();
        name.close();
        first.close();
    }

    @Test
    @DisplayName("messages come from the promoted server, though the old one keeps its connections")
    void messagesComeFromTheNewPrimary() {
        transport.subscribe(Keys.channel("me"), heard::add, () -> {});
        RedisServer second = first.startReplica();
        name.moveTo(second);
        second.command("REPLICAOF", "NO", "ONE");
        first.command("REPLICAOF", second.host(), Integer.toString(second.port()));
        Awaitility.await().ignoreExceptions().until(this::writes);
        Awaitility.await()
                .until(() ->
                        second.command("PUBSUB", "NUMSUB", Keys.channel("me")).equals(Keys.channel("me") + "\n1"));
        second.command("PUBLISH", Keys.channel("me"), "hello");
        Awaitility.await().until(() -> heard.contains("hello"));
        assertThat(heard).containsOnly("hello");
        second.close();
    }

    @Test
    @DisplayName("a connection for messages that died without a word is replaced")
    void aDeafConnectionIsReplaced() {
        transport.subscribe(Keys.channel("me"), heard::add, () -> {});
        name.loseSubscribers();
        Awaitility.await().until(() -> {
            first.command("PUBLISH", Keys.channel("me"), "hello");
            return heard.contains("hello");
        });
    }

    @Test
    @DisplayName("a proxy for which PUBLISH in scripts counts nobody is found out before the first lock")
    void countsAreNotBelievedBehindAProxyThatHasNone() {
        name.countNobody();
        assertThat(transport.server().countsReceivers()).isTrue();
        transport.subscribe(Keys.channel("me"), heard::add, () -> {});
        assertThat(transport.server().countsReceivers()).isFalse();
    }

    private boolean writes() {
        return new ScriptRunner(transport)
                .run(WRITE, List.of("key"), List.of())
                .toCompletableFuture()
                .join()
                .equals(List.of("OK"));
    }
}
