package dev.holdfast.bench.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.rig.LocalRedis;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class PingPongTest {

    @Test
    @DisplayName("a message goes to and fro, and no trip ends before it began")
    void bothSidesTell() throws Exception {
        try (LocalRedis server = LocalRedis.start()) {
            CompletableFuture<List<TimedHold>> other =
                    CompletableFuture.supplyAsync(() -> side(server.uri(), "there", "here", false));
            List<TimedHold> trips = side(server.uri(), "here", "there", true);
            assertThat(trips).isNotEmpty().allMatch(trip -> trip.acquired() > trip.requested());
            assertThat(other.join()).isNotEmpty();
        }
    }

    private static List<TimedHold> side(String uri, String mine, String theirs, boolean begins) {
        try (Library library = Subject.LETTUCE.open(uri)) {
            return new PingPong(mine, theirs, begins, 100).run(library, uri);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
