package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.fence.StaleTokenException;
import dev.holdfast.lock.testing.ForwardingLease;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands that run only while the lock is held, on a real server. */
@Timeout(120)
@Tag("long")
class RedisGuardTest {

    private static final String NAME = "the {%} account";
    private static final String DATA = Keys.of(NAME, "data");
    private static final List<RedisCommand> ADD = List.of(RedisCommand.of("INCR", DATA));

    private final RedisServer server = RedisServer.shared();
    private final LettuceTransport transport = LettuceTransport.connect(server.uri());
    private final RedisGuard guard = RedisGuard.over(transport);
    private Locks locks;
    private Locks others;

    @BeforeEach
    void open() {
        locks = Locks.on(RedisLeaseStore.over(transport));
        others = Locks.on(RedisLeaseStore.over(transport));
    }

    @AfterEach
    void close() {
        others.close();
        locks.close();
        transport.close();
    }

    @Test
    void theHolderIsAdmitted() throws InterruptedException {
        try (LockLease lease = locks.lock(NAME).acquire()) {
            assertThat(guard.run(lease, ADD)).containsExactly(List.of("1"));
            lease.renew();
            assertThat(guard.run(
                            lease,
                            Script.of("add", "return redis.call('INCRBY', KEYS[1], ARGV[1])"),
                            List.of(DATA),
                            List.of("41")))
                    .containsExactly("42");
            assertThat(guard.run(lease, List.of())).isEmpty();
        }
    }

    @Test
    void aReleasedLeaseIsRefusedWithoutACommand() throws InterruptedException {
        LockLease lease = locks.lock(NAME).acquire();
        lease.close();
        refused(lease, lease.fencingToken());
        transport.close();
        refused(lease, lease.fencingToken());
    }

    @Test
    @DisplayName("a late command of a holder that still trusts its lease is refused after the lock has expired")
    void aCommandIsRefusedAfterTheLockHasExpired() {
        LockLease lease = believer();
        server.command("DEL", Keys.of(NAME, "lock"));
        refused(lease, lease.fencingToken());
    }

    @Test
    @DisplayName("a late command of a holder that still trusts its lease is refused when another client has the lock")
    void aCommandIsRefusedWhenAnotherClientHoldsTheLock() {
        LockLease stale = believer();
        server.command("DEL", Keys.of(NAME, "lock"));
        LockLease next = others.lock(NAME).tryAcquire().orElseThrow();
        refused(stale, next.fencingToken());
        assertThat(guard.run(next, ADD)).containsExactly(List.of("1"));
    }

    @Test
    void aGrantThroughTheQueueCountsAsANewGrant() throws Exception {
        LockLease stale = believer();
        CompletableFuture<LockLease> next = others.lock(NAME).acquireAsync().toCompletableFuture();
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .until(() -> server.command("ZCARD", Keys.of(NAME, "queue")).equals("1"));
        real.close();
        LockLease held = next.get();
        refused(stale, held.fencingToken());
        assertThat(guard.run(held, ADD)).containsExactly(List.of("1"));
    }

    @Test
    void aHolderThatGotTheLockWithinItsJvmIsAdmitted() throws Exception {
        // A hand-over has to happen within a turn of 12 ms, so this client's clock stands still.
        try (Locks local = Locks.builder(RedisLeaseStore.over(transport))
                .time(new VirtualTime())
                .build()) {
            LockLease first = local.lock(NAME).acquire();
            CompletableFuture<LockLease> waiting =
                    local.lock(NAME).acquireAsync().toCompletableFuture();
            first.close();
            LockLease second = waiting.get();
            assertThat(second.fencingToken()).isEqualTo(first.fencingToken() + 1);
            assertThat(guard.run(second, ADD)).containsExactly(List.of("1"));
            refused(first, first.fencingToken());
            second.close();
        }
    }

    /** Its tokens go beyond the number of its grant, so the server knows the holder by its id. */
    @Test
    void theHolderOfARetainedLockIsAdmittedUntilAnotherClientHasIt() throws InterruptedException {
        LeaseOptions retained = LeaseOptions.defaults().withRetention(Duration.ofMinutes(1));
        for (int i = 0; i < 2_000; i++) locks.lock(NAME, retained).acquire().close();
        LockLease lease = locks.lock(NAME, retained).acquire();
        assertThat(guard.run(lease, ADD)).containsExactly(List.of("1"));
        server.command("DEL", Keys.of(NAME, "lock"));
        LockLease next = others.lock(NAME).tryAcquire().orElseThrow();
        assertThat(next.fencingToken()).isGreaterThan(lease.fencingToken());
        assertThatThrownBy(() -> guard.run(lease, ADD)).isInstanceOf(StaleTokenException.class);
        assertThat(guard.run(next, ADD)).containsExactly(List.of("2"));
    }

    @Test
    void aHolderIsRefusedWithoutTheFenceKey() {
        LockLease lease = believer();
        server.command("DEL", Keys.of(NAME, "fence"));
        refused(lease, lease.fencingToken());
    }

    @Test
    void aHolderIsRefusedAfterFlushall() {
        LockLease lease = believer();
        server.command("FLUSHALL");
        refused(lease, lease.fencingToken());
    }

    @Test
    @DisplayName("while two clients contend and leases are revoked, only the latest holder makes guarded" + " writes")
    void guardedWritesAreOnlyMadeByTheLatestHolder() throws Exception {
        LeaseOptions options = LeaseOptions.defaults().withDuration(Duration.ofSeconds(10));
        CompletableFuture<Integer> one = writing(locks.lock(NAME, options));
        CompletableFuture<Integer> two = writing(others.lock(NAME, options));
        while (!one.isDone() || !two.isDone()) server.command("DEL", Keys.of(NAME, "lock"));
        assertThat(one.get() + two.get()).isPositive();
        List<Long> journal = server.command("LRANGE", DATA, "0", "-1")
                .lines()
                .map(Long::valueOf)
                .toList();
        assertThat(journal).isSorted().hasSize(one.get() + two.get());
    }

    /** 200 holders, each of which tries to write its token twice. */
    private CompletableFuture<Integer> writing(DistributedLock lock) {
        return CompletableFuture.supplyAsync(
                () -> {
                    int written = 0;
                    for (int hold = 0; hold < 200; hold++) {
                        try (LockLease lease = lock.acquireUninterruptibly()) {
                            List<RedisCommand> append =
                                    List.of(RedisCommand.of("RPUSH", DATA, Long.toString(lease.fencingToken())));
                            for (int i = 0; i < 2; i++) {
                                try {
                                    guard.run(lease, append);
                                    written++;
                                } catch (StaleTokenException e) {
                                    // The lease was revoked, which is part of this test.
                                }
                            }
                        }
                    }
                    return written;
                },
                task -> new Thread(task).start());
    }

    private LockLease real;

    /**
     * A lease that always claims to be held, like that of a process that is suspended between its check and its
     * command.
     */
    private LockLease believer() {
        real = locks.lock(NAME).tryAcquire().orElseThrow();
        return new Believer(real);
    }

    private void refused(LockLease lease, long newest) {
        String before = server.command("GET", DATA);
        assertThatThrownBy(() -> guard.run(lease, ADD)).isInstanceOfSatisfying(StaleTokenException.class, e -> {
            assertThat(e.resource()).isEqualTo(NAME);
            assertThat(e.offered()).isEqualTo(lease.fencingToken());
            assertThat(e.newest()).isEqualTo(newest);
        });
        assertThat(guard.runAsync(lease, ADD).toCompletableFuture())
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .withCauseInstanceOf(StaleTokenException.class);
        if (lease.isHeld()) assertThat(server.command("GET", DATA)).isEqualTo(before);
    }

    private static final class Believer extends ForwardingLease {

        Believer(LockLease lease) {
            super(lease, lease.fencingToken());
        }

        @Override
        public boolean isHeld() {
            return true;
        }
    }
}
