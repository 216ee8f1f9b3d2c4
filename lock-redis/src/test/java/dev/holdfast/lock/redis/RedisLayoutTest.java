package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.RecordingTransport;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.Transcript;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients of different releases share locks. Therefore the keys that their scripts write and the messages that they
 * send are recorded as layout 1, which must not change.
 *
 * <p>If older clients are not affected by a change (an additional key, a new kind of message), record the layout
 * again: copy {@code target/layout-1.txt} to the resources. Any other change is a new layout, with its own keys and
 * channels: see {@code docs/contributing/internals.md}.
 */
@Tag("slow") // which client library makes no difference
@Timeout(60)
@Tag("long")
class RedisLayoutTest {

    private static final String RECORDED = "layout-1.txt";

    @Test
    @DisplayName("keys, their contents and expiry, and messages match layout 1")
    void keysAndMessagesMatchTheRecordedLayout() {
        RedisServer server = RedisServer.start();
        try (RedisTransport transport = LettuceTransport.builder(server.uri())
                        .connectTimeout(Duration.ofSeconds(20))
                        .connect();
                Transcript transcript = new Transcript(server)) {
            RecordingTransport recording = new RecordingTransport(transport).telling(transcript::next);
            for (String feature : FeatureTour.FEATURES) {
                transcript.chapter(feature);
                new FeatureTour(transport).use(recording, feature);
                transcript.settle();
            }
            for (String feature :
                    List.of(FeatureTour.LOCKS, FeatureTour.MEMBERS, FeatureTour.SEMAPHORES, FeatureTour.READ_WRITE)) {
                transcript.chapter(feature + ", where nobody knows who hears");
                new FeatureTour(transport).use(recording.withoutCounting(), feature);
                transcript.settle();
            }
            assertThat(transcript.text(RECORDED)).isEqualTo(Transcript.recorded(RedisLayoutTest.class, RECORDED));
        } finally {
            server.close();
        }
    }
}
