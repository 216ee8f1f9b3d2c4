package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.redis.NamespacedTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.testing.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands of {@code docs/operate/troubleshooting.md}, as printed, in the namespace of {@code docs/operate/production.md}. */
@Tag("long")
class RunbookCommandsTest {

    @Test
    void theyFindALockAndRevokeOnePermit() throws Exception {
        List<String> printed = Files.readAllLines(Path.of("../docs/operate/troubleshooting.md")).stream()
                .filter(line -> line.startsWith("holdfast "))
                .toList();
        assertThat(printed).hasSize(4);
        try (RedisServer server = RedisServer.start();
                RedisTransport transport = JedisTransport.connect(server.uri());
                Locks locks = Locks.builder(RedisLeaseStore.over(
                                NamespacedTransport.in("production").apply(transport)))
                        .build();
                LockLease order = locks.lock("orders:42").acquire();
                PermitLease one = locks.semaphore("gateway", 2).acquire();
                PermitLease other = locks.semaphore("gateway", 2).acquire()) {
            assertThat(one.isHeld() && other.isHeld()).isTrue();
            assertThat(run(server, printed.get(0))).contains("orders:42");
            assertThat(run(server, printed.get(1))).contains(Long.toString(order.fencingToken()));
            String id = run(server, printed.get(2)).replaceFirst("(?s).*? id (\\S+).*", "$1");
            run(server, printed.get(3).replace("2@yBDEbf", id));
            assertThat(locks.inspector().inspect(Kind.SEMAPHORE, "gateway").holders())
                    .hasSize(1);
        }
    }

    private static String run(RedisServer server, String line) {
        String arguments = line.replaceFirst("^holdfast ", "") + " --redis " + server.uri();
        Output output = Output.of(arguments.split(" +", -1));
        assertThat(output.exitCode()).as(output.text()).isZero();
        return output.text();
    }
}
