package dev.holdfast.examples.common;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.LocalRedis;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Several servers, one of which fails. Nothing is left of them. */
@Tag("topology")
@Timeout(120)
final class ServersTest {

    @Test
    void aReplicaTakesOverBehindSentinels() throws Exception {
        assertThat(takesOver(() -> new SentinelServers(LocalRedis::startProcess), 4)
                        .uri())
                .startsWith("redis-sentinel://127.0.0.1:")
                .endsWith("/0#demo");
    }

    @Test
    void aReplicaTakesOverInACluster() throws Exception {
        takesOver(() -> new ClusterServers(LocalRedis::startProcess), 3);
    }

    private static Servers takesOver(Supplier<Servers> starter, int lines) throws Exception {
        List<ProcessHandle> before = ProcessHandle.current().children().toList();
        Servers servers = starter.get();
        List<ProcessHandle> started = ProcessHandle.current()
                .children()
                .filter(child -> !before.contains(child))
                .toList();
        try (servers) {
            assertThat(started).as("servers and their watches").hasSize(2 * 6);
            assertThat(servers.layout()).hasSize(lines).anyMatch(line -> line.contains("primary"));
            assertThat(servers.isShared("a", "a")).isTrue();
            LocalRedis old = servers.primaryOf("a", 0);
            assertThat(servers.fail(old, true)).get().isNotEqualTo(old);
            // Another replica may not have been told yet, and still name it as its primary.
            assertThat(servers.layout()).noneMatch(line -> line.startsWith(old.port() + " "));
            servers.recover(old, true);
            assertThat(servers.primaryOf("a", 0)).isNotEqualTo(old);
        }
        for (ProcessHandle child : started) child.onExit().get(30, TimeUnit.SECONDS);
        return servers;
    }
}
