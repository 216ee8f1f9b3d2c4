package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.engine.Servers;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.testing.ClientLibrary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every kind of call that can issue a grant, on the real scripts. A grant would raise a fence, and so defeat a late reclaim. */
@Tag("long")
class NoGrantDuringTheWaitTest extends MovingAddressFixture {

    private static final String FENCES = "local all = {} for _, key in ipairs(redis.call('KEYS', '*fence')) do"
            + " all[#all + 1] = key .. '=' .. redis.call('GET', key) end table.sort(all) return table.concat(all, ' ')";

    @Test
    void noFenceChanges() throws Exception {
        Locks holder = client();
        Locks rival = client();
        // A client without the setting keeps its places in the replica's queues.
        Locks waiter = withoutGrace(first);
        List<Lease> released = new ArrayList<>();
        for (String name : List.of("yield", "release"))
            released.add(holder.lock(name, LONG).acquire());
        released.add(permits(holder, "release").acquire());
        released.add(readWrite(holder, "release").writeLock().acquire());
        released.add(readWrite(holder, "yield").writeLock().acquire());
        LockLease write = readWrite(holder, "lower").writeLock().acquire();
        LockLease read = readWrite(holder, "raise").readLock().acquire();
        List<Lease> kept = List.of(
                holder.lock("force", LONG).acquire(),
                permits(holder, "force").acquire(),
                permits(holder, "resize").acquire());
        List<LeaseStore.Leave> batch = new ArrayList<>();
        for (String name : List.of("batch 1", "batch 2")) {
            OwnerId owner = OwnerId.parse("gone:" + batch.size() + ":50");
            first.command("SET", Keys.of(name, "lock"), owner.text(), "PX", "3600000");
            batch.add(new LeaseStore.Leave(name, owner));
        }
        List<CompletionStage<?>> calls = new ArrayList<>(List.of(
                holder.lock("yield", LONG).acquireAsync(),
                readWrite(holder, "yield").writeLock().acquireAsync()));
        List<CompletionStage<?>> queued = new ArrayList<>();
        for (String name : List.of("yield", "release", "batch 1", "batch 2", "force"))
            queued.add(waiter.lock(name, LONG).acquireAsync());
        for (String name : List.of("release", "force", "resize"))
            queued.add(permits(waiter, name).acquireAsync());
        for (String name : List.of("release", "yield", "lower"))
            queued.add(readWrite(waiter, name).readLock().acquireAsync());
        until(() -> first.command("KEYS", "*queue").lines().count() == queued.size());
        promoteCopy(first, second);
        // Waiters without a subscriber would count as dead, and get no grant anyway.
        String waiterId =
                first.command("ZRANGE", Keys.of("yield", "queue"), "0", "0").replaceFirst(":.*", "");
        opened(opened(ClientLibrary.chosen().connect(second.uri()))
                .subscribe(Keys.channel(waiterId), message -> {}, () -> {}));
        String before = second.command("EVAL", FENCES, "0");

        moveTo(second);
        assertWaits(holder, "free");
        assertWaits(rival, "free");
        calls.addAll(List.of(
                rival.all("all 1", "all 2").acquireAsync(),
                permits(rival, "free").acquireAsync(),
                readWrite(rival, "free").readLock().acquireAsync(),
                readWrite(rival, "free too").writeLock().acquireAsync(),
                readWrite(holder, "lower").downgradeAsync(write),
                readWrite(holder, "raise").tryUpgradeAsync(read),
                permits(holder, "resize").resizeAsync(2)));
        for (Subject subject : List.of(Subject.lock("force"), Subject.semaphore("force")))
            assertThatThrownBy(() -> rival.inspector().forceRelease(subject, "operator"))
                    .hasMessageContaining("grace period");
        for (CompletionStage<ReleaseOutcome> release :
                released.stream().map(Lease::releaseAsync).toList())
            assertThat(release.toCompletableFuture().get()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(Servers.storeOf(holder).leaveAll(batch))
                .allMatch(reply -> reply.toCompletableFuture().join());
        assertWaits(holder, "free");
        assertWaits(rival, "free");

        assertThat(second.command("EVAL", FENCES, "0")).isEqualTo(before);
        assertThat(calls).noneMatch(call -> call.toCompletableFuture().isDone());
        assertThat(kept).allMatch(Lease::isHeld);
        assertThat(second.command("KEYS", "*:lock")).isEqualTo(Keys.of("force", "lock"));
    }

    private static DistributedSemaphore permits(Locks locks, String name) {
        return locks.semaphore(name, 1).withOptions(LONG);
    }

    private static DistributedReadWriteLock readWrite(Locks locks, String name) {
        return locks.readWriteLock(name).withOptions(LONG);
    }
}
