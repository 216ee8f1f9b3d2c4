package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.meeting.DistributedLatch;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The latch for each round of docs/features/coordination.md keeps workers in step when one of them has to retry. */
@Timeout(120)
@Tag("long")
class RoundsRecipeTest {

    private static final Duration GENEROUS = Duration.ofSeconds(60);

    /** The round of each piece of work, in the order in which they ran. */
    private final List<Integer> rounds = new CopyOnWriteArrayList<>();

    private static void recipe(Holdfast holdfast, String me, Runnable work) throws InterruptedException {
        for (int round = 0; round < 3; round++) {
            work.run();
            boolean passed = false;
            while (!passed) {
                try {
                    DistributedLatch done = holdfast.latch("import:42:round:" + round, 3); // new names for each import
                    done.countDown(me);
                    passed = done.await(Duration.ofMinutes(1));
                } catch (BackendUnavailableException | OutcomeUnknownException e) {
                    System.err.println("retrying round " + round + ": " + e);
                    Thread.sleep(1_000);
                }
            }
        }
    }

    private Future<?> start(ExecutorService threads, Holdfast holdfast, String me) {
        AtomicInteger round = new AtomicInteger();
        return threads.submit(() -> {
            recipe(holdfast, me, () -> rounds.add(round.getAndIncrement()));
            return null;
        });
    }

    @Test
    void thePageShowsThisCode() throws IOException {
        String page = Files.readString(Path.of("../docs/features/coordination.md"));
        int start = page.indexOf("for (int round");
        String source = Files.readString(Path.of("src/test/java/dev/holdfast/RoundsRecipeTest.java"));
        assertThat(code(source)).contains(code(page.substring(start, page.indexOf("```", start))));
    }

    private static String code(String text) {
        return text.replaceAll("//.*|\\s", "");
    }

    @Test
    void aWorkerThatIsCutOffWhileTheOthersPassStaysInItsRound() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (RedisServer server = RedisServer.start();
                FaultProxy link = new FaultProxy(server);
                Holdfast cutOff = Holdfast.builder(link.uri())
                        .patience(Duration.ofMillis(500))
                        .connect();
                Holdfast others = Holdfast.connect(server.uri())) {
            Future<?> first = start(threads, cutOff, "worker-1");
            DistributedLatch firstRound = others.latch("import:42:round:0", 3);
            Awaitility.await().atMost(GENEROUS).until(() -> firstRound.count() == 2);
            Future<?> probe = cutOff.latch("never", 1).awaitAsync().toCompletableFuture();
            link.refuse();
            link.cut(FaultProxy.Cut.RST);
            Future<?> second = start(threads, others, "worker-2");
            Future<?> third = start(threads, others, "worker-3");
            Awaitility.await().atMost(GENEROUS).until(() -> probe.isDone() && rounds.size() == 5);
            // The worker polls up to a second after the probe, and must give up too.
            Thread.sleep(2_000);
            assertThat(rounds).containsExactly(0, 0, 0, 1, 1);
            link.pass();
            for (Future<?> worker : List.of(first, second, third)) worker.get();
            assertThat(rounds).containsExactly(0, 0, 0, 1, 1, 1, 2, 2, 2);
        } finally {
            threads.shutdownNow();
        }
    }
}
