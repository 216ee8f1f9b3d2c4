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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The transport wrapper of {@code docs/reference/configuration.md}, as printed. */
@Timeout(120)
@Tag("long")
class TransportRecipeTest {

    private static final Pattern EXAMPLE =
            Pattern.compile("### Intercept commands\n.*?```java\n(.*?)```", Pattern.DOTALL);

    @Test
    void theWrapperSeesAcquisitionsReleasesAndIncrements(@TempDir Path folder) throws Exception {
        Matcher example = EXAMPLE.matcher(Files.readString(Path.of("../docs/reference/configuration.md")));
        assertThat(example.find()).isTrue();
        List<String> seen = new CopyOnWriteArrayList<>();
        Consumer<String> audit = seen::add;
        try (URLClassLoader loader = ManualCompiler.load(folder, "AuditedTransport", example.group(1));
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
