package dev.holdfast.bench.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The recipe {@code examples/recipes/JedisQuorum.java}, but with a shorter wait until new servers vote. */
@Tag("long")
@Timeout(180)
final class JedisQuorumRecipeTest {

    private static final Duration LEASE = Duration.ofSeconds(5);

    @TempDir
    Path classes;

    @Test
    void itsLockExcludesAnotherProcessWhileOneOfThreeServersIsDown() throws Exception {
        try (URLClassLoader loader = compile();
                LocalRedis one = LocalRedis.startProcess();
                LocalRedis two = LocalRedis.startProcess();
                LocalRedis three = LocalRedis.startProcess()) {
            Constructor<?> open = loader.loadClass("JedisQuorum").getDeclaredConstructor(List.class);
            open.setAccessible(true);
            List<String> uris = List.of(one.uri(), two.uri(), three.uri());
            try (AutoCloseable holder = (AutoCloseable) open.newInstance(uris);
                    AutoCloseable rival = (AutoCloseable) open.newInstance(uris)) {
                three.kill();
                try (LockLease lease = eventuallyAcquire(lock(holder))) {
                    assertThat(lock(rival).tryAcquire()).isEmpty();
                    assertThat(lease.isHeld()).isTrue();
                }
                eventuallyAcquire(lock(rival)).close();
            }
        }
    }

    private static LockLease eventuallyAcquire(DistributedLock lock) {
        return Awaitility.await()
                .pollInSameThread()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(lock::tryAcquire, Optional::isPresent)
                .orElseThrow();
    }

    private static DistributedLock lock(Object quorum) throws ReflectiveOperationException {
        Field locks = quorum.getClass().getDeclaredField("locks");
        locks.setAccessible(true);
        return ((Locks) locks.get(quorum))
                .lock("invoice:42", LeaseOptions.defaults().withDuration(LEASE));
    }

    private URLClassLoader compile() throws IOException {
        String code = Files.readString(Path.of("../../examples/recipes/JedisQuorum.java"))
                .replace(".build()", ".longestLease(java.time.Duration.parse(\"" + LEASE + "\")).build()");
        return ManualCompiler.load(classes, "JedisQuorum", code);
    }
}
