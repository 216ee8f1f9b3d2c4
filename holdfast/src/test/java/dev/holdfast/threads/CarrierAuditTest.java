package dev.holdfast.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SentinelServers;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No renewal, reply or loss notification waits for a virtual thread to get a carrier. {@link CarrierAudit} has the method. */
@Tag("long")
class CarrierAuditTest {

    @ParameterizedTest
    @EnumSource
    void onOneServer(ClientLibrary library) throws IOException {
        assertNoCallerUnmountsAtAMutex(library.name(), RedisServer.shared().uri());
    }

    @ParameterizedTest
    @EnumSource
    void withSentinel(ClientLibrary library) throws IOException {
        try (SentinelServers servers = SentinelServers.start()) {
            assertNoCallerUnmountsAtAMutex(library.name(), servers.uri());
        }
    }

    @ParameterizedTest
    @EnumSource
    void onACluster(ClientLibrary library) throws IOException {
        assertNoCallerUnmountsAtAMutex(library.name(), ClusterServers.shared().uri());
    }

    @Test
    void onAQuorum() throws IOException {
        try (RedisServer first = RedisServer.start();
                RedisServer second = RedisServer.start();
                RedisServer third = RedisServer.start()) {
            assertNoCallerUnmountsAtAMutex(first.uri(), second.uri(), third.uri());
        }
    }

    private static void assertNoCallerUnmountsAtAMutex(String... client) throws IOException {
        List<String> options = new ArrayList<>(ChildJvm.SHORT_LIVED);
        options.add("-Djdk.virtualThreadScheduler.parallelism=1");
        options.add("-Djdk.virtualThreadScheduler.maxPoolSize=1");
        for (String name : ReachableMutexes.OPENED) options.add("--add-opens=java.base/" + name + "=ALL-UNNAMED");
        try (ChildJvm audit = ChildJvm.start(null, options, CarrierAudit.class, client)) {
            String[] result = audit.await("result", Duration.ofMinutes(4)).split(" ", 2);
            assertThat(result[1]).as("findings").isEqualTo("[]");
            assertThat(Integer.parseInt(result[0]))
                    .as("calls that met a mutex, and kept their carrier")
                    .isPositive();
        }
    }
}
