package dev.holdfast.rig;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The server ends with whoever started it. */
@Timeout(120)
final class LocalRedisTest {

    /** Starts one in a JVM of its own, tells its process, and waits to be killed. */
    static final class Owner {

        private Owner() {}

        public static void main(String[] args) throws Exception {
            try (LocalRedis server = LocalRedis.startProcess()) {
                System.out.println("server " + servers().get(0).pid());
                System.in.read();
                assertThat(server.uri()).isNotBlank();
            }
        }
    }

    private static List<ProcessHandle> servers() {
        return ProcessHandle.current()
                .children()
                .filter(child -> child.info().command().orElse("").contains("redis-"))
                .toList();
    }

    @Test
    void serverEndsWithAnOwnerThatIsKilled(@TempDir Path directory) throws Exception {
        // Nobody else deletes what a killed JVM leaves there.
        List<String> options = List.of("-Djava.io.tmpdir=" + directory);
        try (ChildJvm owner = ChildJvm.start(directory.resolve("owner.log"), options, Owner.class)) {
            long pid = Long.parseLong(owner.await("server", Duration.ofSeconds(60)));
            ProcessHandle server = ProcessHandle.of(pid).orElseThrow();
            owner.kill();
            try {
                server.onExit().get(30, TimeUnit.SECONDS);
            } finally {
                server.destroyForcibly();
            }
            assertThat(server.isAlive()).isFalse();
        }
    }

    @Test
    void closedOneHasEndedWithItsWatch() throws Exception {
        List<ProcessHandle> before = ProcessHandle.current().children().toList();
        LocalRedis server = LocalRedis.startProcess();
        List<ProcessHandle> started = ProcessHandle.current()
                .children()
                .filter(child -> !before.contains(child))
                .toList();
        assertThat(started).as("the server and its watch").hasSize(2);
        server.close();
        for (ProcessHandle child : started) {
            child.onExit().get(30, TimeUnit.SECONDS);
        }
    }
}
