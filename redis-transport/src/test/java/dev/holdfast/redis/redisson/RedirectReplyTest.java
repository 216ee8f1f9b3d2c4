package dev.holdfast.redis.redisson;

import static dev.holdfast.redis.testing.Stages.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.internal.ErrorReply;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.FakeServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;

/** A demoted Valkey primary replies REDIRECT instead of READONLY to a client with that capability. */
@Tag("long")
@Timeout(60)
class RedirectReplyTest {

    @Test
    void aRedirectMeansThatTheServerIsAReplica() throws IOException {
        try (FakeServer server = new FakeServer()) {
            RedissonClient client = Redisson.create(ClientLibrary.config(server.uri()));
            try (RedisTransport transport = RedissonTransport.of(client)) {
                server.failNext("REDIRECT 127.0.0.1:1");

                Throwable failure =
                        outcome(transport.eval(Script.of("any", "return {}"), List.of("key"), List.of("1")));

                assertThat(failure)
                        .isInstanceOfSatisfying(
                                BackendUnavailableException.class,
                                e -> assertThat(e.isTransient()).isTrue());
                assertThat(ErrorReply.is(failure, ErrorReply.Kind.REPLICA)).isTrue();
            } finally {
                ClientLibrary.end(client);
            }
        }
    }
}
