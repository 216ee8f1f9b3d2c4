package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.Ports;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.util.concurrent.MultithreadEventExecutorGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** The starter under the JVM options with which an image is built and run. Spring and Lettuce read them once for each JVM. */
@Tag("long")
class ContainerImageTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Its own factory never connects, so only Holdfast's connections print the size of their event loop group. */
    @ImportAutoConfiguration(HoldfastAutoConfiguration.class)
    static class Application {

        @Bean
        LettuceConnectionFactory factory(Environment environment) {
            NettyCustomizer printing = new NettyCustomizer() {
                @Override
                public void afterChannelInitialized(Channel channel) {
                    var group =
                            (MultithreadEventExecutorGroup) channel.eventLoop().parent();
                    System.out.println("event-loops " + group.executorCount());
                }
            };
            return new LettuceConnectionFactory(
                    new RedisStandaloneConfiguration(
                            "127.0.0.1", environment.getRequiredProperty("port", Integer.class)),
                    LettuceClientConfiguration.builder()
                            .clientResources(ClientResources.builder()
                                    .nettyCustomizer(printing)
                                    .build())
                            .build());
        }

        public static void main(String[] args) {
            new SpringApplicationBuilder(Application.class)
                    .web(WebApplicationType.NONE)
                    .run(args)
                    .close();
        }
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"-XX:ActiveProcessorCount=96, 8", "-Dio.netty.eventLoopThreads=3, 3"})
    void lettucesDefaultOfEventLoopsAppliesUpToEight(String option, String expected) throws IOException {
        try (ChildJvm jvm = start(option, "--port=" + RedisServer.shared().port())) {
            assertThat(jvm.await("event-loops", TIMEOUT)).isEqualTo(expected);
        }
    }

    @ParameterizedTest(name = "by URI: {0}")
    @ValueSource(booleans = {true, false})
    void aTrainingRunNeedsNoServer(boolean byUri) throws IOException, InterruptedException {
        int port = Ports.free();
        String uri = byUri ? "redis://127.0.0.1:" + port : "";
        try (ChildJvm jvm = start("-Dspring.context.exit=onRefresh", "--port=" + port, "--holdfast.uri=" + uri)) {
            assertThat(exitCodeOf(jvm))
                    .as(Files.readString(directory.resolve("stderr")))
                    .isZero();
        }
    }

    private ChildJvm start(String option, String... arguments) throws IOException {
        List<String> options = new ArrayList<>(ChildJvm.SHORT_LIVED);
        options.add(option);
        return ChildJvm.start(directory.resolve("stderr"), options, Application.class, arguments);
    }

    private static int exitCodeOf(ChildJvm jvm) throws InterruptedException {
        jvm.listen(line -> {}, () -> {});
        assertThat(jvm.waitFor(TIMEOUT.toMillis())).isTrue();
        return jvm.exitCode();
    }
}
