package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.Subject;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Runs the recipe of {@code docs/reference/migration.md} that holds the old and the new lock, as printed. */
@Timeout(60)
@Tag("long")
final class BothLocksRecipeTest {

    private static final String PROGRAM = """
            import dev.holdfast.Holdfast;
            import java.util.concurrent.Executor;
            import java.util.concurrent.locks.Lock;
            import org.redisson.api.RedissonClient;
            public record Recipe(RedissonClient redisson, Holdfast holdfast) implements Executor {
                public void execute(Runnable work) {
                    try {
                        CODE
                    } catch (Exception e) {
                        throw e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
                    }
                }
            }
            """;

    private static LocalRedis server;
    private static RedissonClient redisson;
    private static Holdfast holdfast;
    private static URLClassLoader loader;
    private static Executor recipe;

    @BeforeAll
    static void start(@TempDir Path classes) throws IOException, ReflectiveOperationException {
        server = LocalRedis.start();
        Config config = new Config();
        config.useSingleServer().setAddress(server.uri()).setConnectionMinimumIdleSize(1);
        redisson = Redisson.create(config);
        holdfast = Holdfast.connect(server.uri());
        loader = compile(classes);
        recipe = (Executor) loader.loadClass("Recipe")
                .getConstructor(RedissonClient.class, Holdfast.class)
                .newInstance(redisson, holdfast);
    }

    @AfterAll
    static void stop() throws IOException {
        holdfast.close();
        redisson.shutdown();
        server.close();
        loader.close();
    }

    @Test
    void aNestedCallRunsAndLeavesBothLocksToTheOuterCall() {
        List<Integer> held = new ArrayList<>();
        recipe.execute(() -> {
            recipe.execute(() -> held.add(heldLocks()));
            held.add(heldLocks());
        });
        assertThat(held).containsExactly(2, 2);
        assertThat(heldLocks()).isZero();
    }

    @Test
    void workThatThrowsReleasesBothLocks() {
        RuntimeException failure = new IllegalStateException("the work failed");
        Runnable work = () -> {
            throw failure;
        };
        assertThatThrownBy(() -> recipe.execute(work)).isSameAs(failure);
        assertThat(heldLocks()).isZero();
    }

    @Test
    void theOldLockIsReleasedAlthoughTheNewLockWasLost() {
        Runnable work = () -> holdfast.inspector().forceRelease(Subject.lock("stock"), "operator");
        assertThatThrownBy(() -> recipe.execute(work)).isInstanceOf(LeaseLostException.class);
        assertThat(heldLocks()).isZero();
    }

    private static int heldLocks() {
        return Integer.parseInt(server.command("EXISTS", "stock", "holdfast:{stock}:lock"));
    }

    private static URLClassLoader compile(Path classes) throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/migration.md"));
        String block = page.split("```(java)?", 3)[1];
        return ManualCompiler.load(classes, "Recipe", PROGRAM.replace("CODE", block));
    }
}
