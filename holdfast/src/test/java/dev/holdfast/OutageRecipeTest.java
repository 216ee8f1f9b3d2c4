package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The handler of {@code docs/features/locks.md}, as printed, tells an outage from a busy lock. */
@Timeout(120)
@Tag("long")
class OutageRecipeTest {

    private static final Pattern EXAMPLE =
            Pattern.compile("## When Redis is down\n.*?```java\n(.*?)```", Pattern.DOTALL);

    private static URLClassLoader loader;
    private static Method handle;

    private final RedisServer server = RedisServer.start();
    private final Holdfast holdfast =
            Holdfast.builder(server.uri()).patience(Duration.ofSeconds(3)).connect();
    private final AtomicInteger sent = new AtomicInteger();

    @BeforeAll
    static void compile(@TempDir Path folder) throws IOException, ReflectiveOperationException {
        Matcher example = EXAMPLE.matcher(Files.readString(Path.of("../docs/features/locks.md")));
        assertThat(example.find()).isTrue();
        loader = ManualCompiler.load(folder, "InvoiceHandler", example.group(1));
        handle = loader.loadClass("InvoiceHandler").getMethod("handle", Holdfast.class, long.class, Runnable.class);
    }

    @AfterAll
    static void unload() throws IOException {
        loader.close();
    }

    @AfterEach
    void close() {
        holdfast.close();
        server.close();
    }

    private Object status(Runnable work) throws ReflectiveOperationException {
        return handle.invoke(null, holdfast, 42L, work);
    }

    private boolean isFree() {
        return holdfast.lock("invoice:42").tryAcquire().map(Lease::release).isPresent();
    }

    @Test
    void aBusyLockIsAConflictAndAFreeLockRunsTheWork() throws Exception {
        try (LockLease other = holdfast.lock("invoice:42").acquire()) {
            assertThat(status(sent::incrementAndGet)).isEqualTo(409);
            assertThat(other.isHeld()).isTrue();
        }
        assertThat(status(sent::incrementAndGet)).isEqualTo(200);
        assertThat(sent).hasValue(1);
        assertThat(isFree()).isTrue();
    }

    @Test
    void nothingRunsWhileRedisIsDown() throws Exception {
        server.kill();
        Awaitility.await().until(() -> !holdfast.connectionStatus().connected());
        assertThat(status(sent::incrementAndGet)).isEqualTo(503);
        assertThat(sent).hasValue(0);
    }

    @Test
    void anAcquisitionWithoutAReplyRunsNothingAndLeavesTheLockFree() throws Exception {
        assertThat(isFree()).isTrue();
        server.freeze();
        try {
            assertThat(status(sent::incrementAndGet)).isEqualTo(503);
        } finally {
            server.thaw();
        }
        assertThat(sent).hasValue(0);
        Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(this::isFree);
    }

    @Test
    void anOutageDuringTheWorkDoesNotFailTheRequest() throws Exception {
        assertThat(status(server::kill)).isEqualTo(200);
    }
}
