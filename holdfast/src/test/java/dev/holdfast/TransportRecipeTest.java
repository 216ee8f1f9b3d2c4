package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ManualCompiler;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The transport wrapper of {@code examples/recipes/AuditedTransport.java}. */
@Timeout(120)
@Tag("long")
class TransportRecipeTest {

    @Test
    void theWrapperSeesAcquisitionsReleasesAndIncrements(@TempDir Path folder) throws Exception {
        String code = Files.readString(Path.of("../examples/recipes/AuditedTransport.java"));
        List<String> seen = new CopyOnWriteArrayList<>();
        Consumer<String> audit = seen::add;
        try (URLClassLoader loader = ManualCompiler.load(folder, "AuditedTransport", code);
                RedisServer server = RedisServer.start();
                Holdfast holdfast = (Holdfast) loader.loadClass("AuditedTransport")
                        .getMethod("connect", String.class, Consumer.class)
                        .invoke(null, server.uri(), audit)) {
            holdfast.lock("report").acquire().close();
            assertThat(holdfast.counter("runs").increment()).isOne();
        }
        assertThat(seen)
                .anyMatch(line -> line.startsWith("lock_acquire.lua [holdfast:{report}:lock"))
                .anyMatch(line -> line.startsWith("lock_leave.lua [holdfast:{report}:lock"))
                .contains("counter_add.lua [holdfast:{runs}:count]");
    }
}
