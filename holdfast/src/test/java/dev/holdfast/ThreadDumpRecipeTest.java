package dev.holdfast;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.inspect.Origin;
import dev.holdfast.lock.spi.Kind;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The thread dump of {@code docs/operate/troubleshooting.md}, as printed, of this JVM. */
@Timeout(120)
@Tag("long")
@DisabledOnOs(OS.WINDOWS)
class ThreadDumpRecipeTest {

    private static final Path PAGE = Path.of("../docs/operate/troubleshooting.md");
    private static final Pattern COMMANDS = Pattern.compile("```sh\n(jcmd .*?)```", Pattern.DOTALL);

    private final CountDownLatch held = new CountDownLatch(1);
    private final CountDownLatch dumped = new CountDownLatch(1);

    @Test
    void theCommandsShowWhereAVirtualThreadIsStuck(@TempDir Path folder) throws Exception {
        Matcher printed = COMMANDS.matcher(Files.readString(PAGE));
        assertThat(printed.find()).isTrue();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try (Holdfast holdfast = Holdfast.inMemory()) {
            Future<Boolean> holder = threads.submit(() -> hangWithTheLock(holdfast));
            held.await();
            Origin origin = holdfast.inspector()
                    .inspect(Kind.LOCK, "orders:42")
                    .holders()
                    .get(0)
                    .origin();
            String thread = origin.thread().orElseThrow();
            String process = Long.toString(origin.process().orElseThrow());
            assertThat(origin.toString()).startsWith("thread " + thread + ", process " + process + " on ");

            String commands = printed.group(1)
                    .replace("4711", process)
                    .replace("#57", thread)
                    .replace("/tmp/threads.txt", folder.resolve("threads.txt").toString());
            assertThat(run(commands))
                    .contains(thread + " \"\" virtual", "hangWithTheLock")
                    .doesNotContain("Reference Handler");

            dumped.countDown();
            assertThat(holder.get()).isTrue();
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean hangWithTheLock(Holdfast holdfast) throws InterruptedException {
        try (LockLease lease = holdfast.lock("orders:42").acquire()) {
            held.countDown();
            dumped.await();
            return lease.isHeld();
        }
    }

    private static String run(String commands) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", commands).redirectErrorStream(true);
        Path tools = Path.of(System.getProperty("java.home"), "bin");
        builder.environment().put("PATH", tools + File.pathSeparator + System.getenv("PATH"));
        Process shell = builder.start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }
}
