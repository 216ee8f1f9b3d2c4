package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The event loops of the built-in client. Each case needs its own JVM, because Lettuce computes its default once. */
@Tag("long")
class EventLoopCountTest {

    static final class Program {

        private Program() {}

        public static void main(String[] args) {
            SharedEventLoop loops = new SharedEventLoop();
            System.out.println(
                    "event-loops " + loops.acquire().eventLoopGroupProvider().threadPoolSize());
            loops.release();
        }
    }

    @ParameterizedTest
    @CsvSource({"-XX:ActiveProcessorCount=96, 8", "-Dio.netty.eventLoopThreads=3, 3"})
    void lettucesDefaultAppliesUpToEight(String option, String expected) throws IOException {
        List<String> options = new ArrayList<>(ChildJvm.SHORT_LIVED);
        options.add(option);
        try (ChildJvm jvm = ChildJvm.start(null, options, Program.class)) {
            assertThat(jvm.await("event-loops", Duration.ofSeconds(60))).isEqualTo(expected);
        }
    }
}
