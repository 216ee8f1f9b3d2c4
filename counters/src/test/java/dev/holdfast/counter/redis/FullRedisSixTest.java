package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.Script;
import dev.holdfast.redis.ServerTraits;
import dev.holdfast.redis.testing.RedisServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * A full Redis 6.2 refuses a script only if its first write needs memory. Later versions do the same for a script without a shebang,
 * which is the text that 6.2 gets.
 */
class FullRedisSixTest {

    private static final String STREAM = "holdfast:{s}:sequence";

    @AutoClose
    private final RedisServer server = RedisServer.start();

    private String offer(int number) {
        String script =
                Script.load(RedisSequenceStore.class, "sequence_offer.lua").text(new ServerTraits("6.2", false, false));
        return server.command("EVAL", script, "1", STREAM, "1", Integer.toString(number), "event", "1000", "0", "7");
    }

    @Test
    void aStreamBuffersNoFurtherEvent() {
        assertThat(offer(2)).startsWith("buffered");
        server.config("maxmemory", "1");
        assertThat(offer(3)).contains("OOM");
        assertThat(server.command("HEXISTS", STREAM, "3")).isEqualTo("0");
    }
}
