package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.Counters;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Applications on a trimmed runtime, and applications whose files are replaced while they run. */
@Tag("long")
class DeploymentTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @AutoClose
    private final RedisServer server = RedisServer.start();

    /** Connects, waits for input, and then locks and counts for the first time. */
    static final class Application {

        private Application() {}

        public static void main(String[] args) throws IOException, InterruptedException {
            try (Holdfast holdfast = Holdfast.connect(args[0])) {
                System.out.println("connected");
                if (System.in.read() < 0) return;
                holdfast.lock("job").acquire().close();
                holdfast.counter("runs").set(6);
                System.out.println("counted " + holdfast.counter("runs").increment());
            }
        }
    }

    private ChildJvm start(String... options) throws IOException {
        List<String> command = new ArrayList<>(ChildJvm.SHORT_LIVED);
        command.addAll(List.of(options));
        command.addAll(List.of(Application.class.getName(), server.uri()));
        return ChildJvm.start(null, command);
    }

    @Test
    @DisabledIfSystemProperty(
            named = "lettuce.version",
            matches = "7[.]5[.].*",
            disabledReason = "its SocketOptions need jdk.net")
    void aRuntimeWithoutJdkNetConnects() throws IOException {
        try (ChildJvm jvm = start("--limit-modules", "java.se", "-cp", CLASS_PATH)) {
            jvm.send("go");

            assertThat(jvm.await("counted", TIMEOUT)).isEqualTo("7");
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "an open jar cannot be deleted there")
    void countersWorkAfterTheirJarWasRemoved(@TempDir Path folder) throws Exception {
        Path counters = Path.of(Counters.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path jar = folder.resolve("counters.jar");
        if (Files.isDirectory(counters)) pack(counters, jar);
        else Files.copy(counters, jar);

        try (ChildJvm jvm = start("-cp", jar + File.pathSeparator + CLASS_PATH)) {
            jvm.await("connected", TIMEOUT);
            Files.delete(jar);
            jvm.send("go");

            assertThat(jvm.await("counted", TIMEOUT)).isEqualTo("7");
        }
    }

    private static void pack(Path classes, Path jar) {
        int status = ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "-cf", jar.toString(), "-C", classes.toString(), "dev");
        assertThat(status).isZero();
    }
}
