package dev.holdfast.examples.races.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.races.gallery.Gallery;
import dev.holdfast.examples.races.run.Track.Side;
import dev.holdfast.rig.Cluster;
import dev.holdfast.rig.LocalRedis;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Servers that were there before are left as they were. */
@Tag("demo")
@Timeout(200)
final class SweepTest {

    @Test
    void nothingIsLeftOnTheServerOfSomebodyElse() throws Exception {
        try (LocalRedis server = LocalRedis.start()) {
            server.command("SET", "theirs", "kept");
            race(server.host() + ":" + server.port(), List.of(server));
            assertThat(keys(List.of(server))).containsExactly("theirs");
        }
    }

    @Test
    void nothingIsLeftOnACluster() throws Exception {
        try (Cluster<LocalRedis> cluster = new Cluster<>(LocalRedis::startProcess)) {
            cluster.form(3, 0);
            race(cluster.uri(), cluster.servers());
            assertThat(keys(cluster.servers())).isEmpty();
        }
    }

    private static void race(String uri, List<LocalRedis> servers) throws Exception {
        try (RealTrack track = RealTrack.open(uri, 2)) {
            for (String name : List.of("unique-ids", "events-order", "saga")) {
                Side side = track.run(() -> Gallery.race(name), Code.REMEDY, Pressure.of(2, 100));
                assertThat(side.failure()).as(name).isNull();
            }
            assertThat(keys(servers)).hasSizeGreaterThan(1);
        }
    }

    private static List<String> keys(List<LocalRedis> servers) {
        return servers.stream()
                .flatMap(server -> server.command("KEYS", "*").lines())
                .filter(key -> !key.isBlank())
                .toList();
    }
}
