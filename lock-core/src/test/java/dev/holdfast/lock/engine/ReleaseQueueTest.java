package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.ShardedStore;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.testing.VirtualTime;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each name is on a shard of its own. */
class ReleaseQueueTest {

    private final VirtualTime time = new VirtualTime();
    private final LeaseStore store = (LeaseStore) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {LeaseStore.class, ShardedStore.class},
            (_, _, arguments) -> arguments[0]);
    private final ReleaseQueue queue = new ReleaseQueue(store, time, new TimerQueue(time));

    private static final class Release implements ReleaseQueue.Release {

        final CompletableFuture<Boolean> reply = new CompletableFuture<>();
        private final String name;
        boolean isSent;

        Release(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean isKept() {
            return true;
        }

        @Override
        public boolean isOver() {
            return false;
        }

        @Override
        public CompletionStage<Boolean> ask() {
            isSent = true;
            return reply;
        }

        @Override
        public LeaseStore.Leave leave() {
            throw new AssertionError("a kept release shares no command");
        }

        @Override
        public boolean answered(@Nullable Boolean wasHolder, @Nullable Throwable failure) {
            return failure == null;
        }
    }

    private Release release(String name) {
        Release release = new Release(name);
        if (!queue.sendAlone(release)) queue.add(release);
        return release;
    }

    private Release queued(String name) {
        Release release = new Release(name);
        queue.add(release);
        return release;
    }

    @Test
    void aHungShardFillsOnlyItsOwnWindowAndBatch() {
        List<Release> hung = Stream.generate(() -> release("hung")).limit(300).toList();
        assertThat(hung).filteredOn(each -> each.isSent).hasSize(101);
        assertThat(queue.backlog("hung")).isPositive();
        assertThat(queue.backlog("healthy")).isZero();
        assertThat(queue.sendAlone(new Release("healthy"))).isTrue();
        assertThat(queued("healthy").isSent).isTrue();
    }

    @Test
    void aFailurePausesOnlyItsOwnShardUntilTheConnectionIsBack() {
        List<String> down = List.of("down", "also down");
        for (String name : down) queued(name).reply.completeExceptionally(new IllegalStateException());
        List<Release> paused = down.stream().map(this::queued).toList();
        assertThat(queued("healthy").isSent).isTrue();
        assertThat(paused).noneMatch(each -> each.isSent);
        queue.resumed();
        assertThat(paused).allMatch(each -> each.isSent);
    }

    @Test
    void aClosingClientWaitsForAllShards() {
        Release slow = queued("slow");
        Release fast = release("fast");
        CompletableFuture<?> drained = queue.whenDrained();
        fast.reply.complete(true);
        assertThat(drained).isNotDone();
        slow.reply.complete(true);
        assertThat(drained).isCompleted();
    }
}
