package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ManualCompiler;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the replacement for {@code isHeldByCurrentThread()} of {@code docs/reference/migration.md}, as printed. */
@Timeout(60)
@Tag("long")
final class GuardedUnlockRecipeTest {

    private static final Pattern ROW =
            Pattern.compile("isHeldByCurrentThread.*? \\| `(?<code>.*?)` \\| (?<difference>.*)");

    @Test
    void theRowNamesTheExceptionThatALostKeyCauses(@TempDir Path classes) throws Exception {
        Matcher row = ROW.matcher(Files.readString(Path.of("../../docs/reference/migration.md")));
        assertThat(row.find()).isTrue();
        String code = "public class Row { public static void unlock(dev.holdfast.lock.DistributedLock ours) { %s } }"
                .formatted(row.group("code"));
        try (URLClassLoader loader = ManualCompiler.load(classes, "Row", code);
                LocalRedis server = LocalRedis.start();
                Holdfast holdfast = Holdfast.connect(server.uri())) {
            Method unlock = loader.loadClass("Row").getMethod("unlock", DistributedLock.class);
            // With a long lease, no renewal notices the loss first.
            DistributedLock ours =
                    holdfast.lock("stock", LeaseOptions.defaults().withDuration(Duration.ofHours(1)));
            ours.asJavaLock().lock();
            server.command("FLUSHALL");

            assertThatThrownBy(() -> unlock.invoke(null, ours)).hasCauseInstanceOf(LeaseLostException.class);
            assertThat(row.group("difference")).contains("LeaseLostException");
        }
    }
}
