package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.internal.RequestTags;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A caller is woken at the first reply to its command, before the {@code PING} behind the command has proved that reply. */
@Timeout(30)
class EarlyWakeUpTest {

    private final PendingCommands commands = new PendingCommands(
            new VirtualTime(),
            Duration.ofSeconds(2),
            ServerErrors::classify,
            thread -> false,
            () -> {},
            extraTimeout -> new CompletableFuture<>());
    private final String tag = RequestTags.next();
    private final CompletableFuture<PendingCommands.Command> sent = new CompletableFuture<>();
    private final CompletableFuture<List<String>> result = new CompletableFuture<>();

    @Test
    void aCallerThatIsWokenEarlyGetsOnlyTheProvenReply() throws Exception {
        Thread caller = start(() -> result.complete(Blocking.join(send().outcome())));
        await(() -> Blocking.isWaiting(caller) && caller.getState() == Thread.State.WAITING);
        long before = timesParked(caller);

        sent.join().received(List.of("OK"), null);
        await(() -> result.isDone() || timesParked(caller) > before);
        assertThat(result).isNotDone();

        sent.join().received(List.of(tag), null);
        assertThat(result.get()).containsExactly("OK", tag);
    }

    @Test
    void aCallerThatWaitsForSomethingElseIsLeftAlone() throws Exception {
        CountDownLatch other = new CountDownLatch(1);
        Thread caller = start(() -> {
            send();
            try {
                other.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        await(() -> sent.isDone() && caller.getState() == Thread.State.WAITING);

        assertFirstReplyDoesNotWake(caller);
        other.countDown();
    }

    @Test
    void underLoadACallerIsNotWokenEarly() throws Exception {
        commands.begin(List.of("PING"), null, false, failure -> {});
        Thread caller = start(() -> result.complete(Blocking.join(send().outcome())));
        await(() -> Blocking.isWaiting(caller) && caller.getState() == Thread.State.WAITING);

        assertFirstReplyDoesNotWake(caller);
        sent.join().received(List.of(tag), null);
        assertThat(result.get()).containsExactly("OK", tag);
    }

    private void assertFirstReplyDoesNotWake(Thread caller) throws InterruptedException {
        long before = timesParked(caller);
        sent.join().received(List.of("OK"), null);
        // A thread that was woken would park again by then.
        caller.join(200);
        assertThat(timesParked(caller)).isEqualTo(before);
    }

    private PendingCommands.Command send() {
        PendingCommands.Command command =
                commands.begin(List.of("SET", "key", "owner", "NX"), tag, false, failure -> {});
        command.markSent();
        sent.complete(command);
        return command;
    }

    private static Thread start(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) Thread.sleep(1);
    }

    @SuppressWarnings("deprecation") // threadId() needs Java 19
    private static long timesParked(Thread thread) {
        return ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId()).getWaitedCount();
    }
}
