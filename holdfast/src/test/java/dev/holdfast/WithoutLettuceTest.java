package dev.holdfast;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** An application on Redisson or Jedis may exclude Lettuce, so nothing on its path may link against Lettuce. */
@Tag("long")
class WithoutLettuceTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final class Application {

        private Application() {}

        public static void main(String[] args) throws InterruptedException {
            String uri = args[0];
            System.out.println("lettuce " + ClassLoader.getSystemResource("io/lettuce/core/RedisClient.class"));
            Config config = new Config().setNettyThreads(2).setThreads(2);
            config.useSingleServer().setAddress(uri).setConnectionMinimumIdleSize(1);
            RedissonClient redisson = Redisson.create(config);
            try {
                use("redisson", Holdfast.over(RedissonTransport.of(redisson)));
            } finally {
                redisson.shutdown();
            }
            use("jedis", Holdfast.builder(JedisTransport.connect(uri)).connect());
            use("memory", Holdfast.inMemory());
            // As a dependency injection container does.
            for (Class<?> type : List.of(Holdfast.class, Holdfast.Builder.class))
                System.out.println("members " + (type.getDeclaredMethods().length + type.getDeclaredFields().length));
        }

        private static void use(String name, Holdfast holdfast) throws InterruptedException {
            try (holdfast;
                    LockLease lease = holdfast.lock(name).acquire();
                    PermitLease permit = holdfast.semaphore(name, 1).acquire()) {
                System.out.println(name + " " + lease.isHeld() + " " + permit.permits() + " "
                        + holdfast.counter(name).increment());
            }
        }
    }

    @Test
    void locksPermitsAndCountersWork() throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !new File(entry).getName().startsWith("lettuce-core-"))
                .collect(joining(File.pathSeparator));
        try (RedisServer server = RedisServer.start()) {
            List<String> command = new ArrayList<>(ChildJvm.SHORT_LIVED);
            command.addAll(List.of("-cp", classPath, Application.class.getName(), server.uri()));
            try (ChildJvm jvm = ChildJvm.start(null, command)) {
                assertThat(jvm.await("lettuce", TIMEOUT)).isEqualTo("null");
                for (String client : List.of("redisson", "jedis", "memory"))
                    assertThat(jvm.await(client, TIMEOUT)).isEqualTo("true 1 1");
                for (int types = 0; types < 2; types++)
                    assertThat(Integer.parseInt(jvm.await("members", TIMEOUT))).isPositive();
            }
        }
    }
}
