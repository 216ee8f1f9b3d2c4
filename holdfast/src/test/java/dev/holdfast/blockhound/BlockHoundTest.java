package dev.holdfast.blockhound;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.blockhound.HoldfastBlockHoundIntegration.Allowed;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ChildJvm;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class BlockHoundTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Over Jedis the caller writes to a socket, which is not allowed. */
    @ParameterizedTest
    @ValueSource(strings = {"LETTUCE", "REDISSON"})
    void asynchronousCallsPassAndBlockingOnesAreReported(String library) throws Exception {
        List<String> options = new ArrayList<>(ChildJvm.SHORT_LIVED);
        options.add("-XX:+AllowRedefinitionToAddDeleteMethods");
        try (RedisServer server = RedisServer.start();
                ChildJvm service = ChildJvm.start(null, options, ReactiveService.class, server.uri(), library)) {
            String succeeded = service.await("succeeded", TIMEOUT);
            assertThat(service.await("reported", TIMEOUT)).isEqualTo("[]");
            assertThat(succeeded).isEqualTo(String.valueOf(ReactiveService.CALLS));

            assertThat(service.await("acquire", TIMEOUT)).isEqualTo("BlockingOperationError");
            assertThat(service.await("continuation", TIMEOUT)).isEqualTo("BlockingOperationError");
        }
    }

    /** BlockHound ignores a name that matches nothing, and contention is too rare to show each renamed method. */
    @Test
    void everyAllowedMethodExists() throws ClassNotFoundException {
        for (Allowed each : HoldfastBlockHoundIntegration.ALLOWED)
            assertThat(Class.forName(each.type()).getDeclaredMethods())
                    .extracting(Method::getName)
                    .as(each.type())
                    .contains(each.method());
    }
}
