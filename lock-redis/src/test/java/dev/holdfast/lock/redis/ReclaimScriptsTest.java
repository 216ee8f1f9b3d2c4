package dev.holdfast.lock.redis;

import static dev.holdfast.lock.internal.grace.ReclaimingStore.Outcome.HELD;
import static dev.holdfast.lock.internal.grace.ReclaimingStore.Outcome.LOST;
import static dev.holdfast.lock.internal.grace.ReclaimingStore.Outcome.RECLAIMED;
import static dev.holdfast.lock.internal.grace.ReclaimingStore.Outcome.REPLACED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.grace.ReclaimingStore.Outcome;
import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.Mode;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.ScriptRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule of the three reclaim scripts, at a server of epoch 1. Unless a test says otherwise, a lease is of epoch 0. */
@Tag("long")
class ReclaimScriptsTest extends ScriptsOnServer {

    private static final Duration LONGER = Duration.ofHours(1);
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final long GRANT = 1000;
    private static final long LAST = 1500;

    @ParameterizedTest
    @EnumSource
    void aMissingLeaseIsRestoredWithItsTtlAndLeavesTheQueue(Kind kind) {
        OwnerId owner = owner(kind, "a");
        String queue = keys(kind).get(keys(kind).size() - 1);
        server.command("ZADD", queue, "1", owner.text());
        assertThat(reclaim(owner, LEASE)).isEqualTo(RECLAIMED);
        assertThat(ttl(keys(kind).get(0))).isBetween(1L, LEASE.toMillis());
        assertThat(server.command("EXISTS", queue)).isEqualTo("0");
        assertThat(renew(owner, LEASE)).isTrue();
    }

    /** On the server that has confirmed the lease, only a {@code DEL} or an eviction can have removed it. */
    @ParameterizedTest
    @EnumSource
    void aLeaseThatThisServerHasConfirmedIsNotRestored(Kind kind) {
        assertThat(reclaim(owner(kind, "a"), LEASE, GRANT, LAST, 1)).isEqualTo(LOST);
        assertThat(server.command("DBSIZE")).isEqualTo("0");
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseThatTheServerHasIsExtendedWhateverItsEpochAndTheFence(Kind kind) {
        OwnerId owner = owner(kind, "a");
        granted(acquire(owner));
        assertThat(reclaim(owner, LONGER, GRANT, LAST, 1)).isEqualTo(HELD);
        assertThat(ttl(keys(kind).get(0))).isGreaterThan(LEASE.toMillis());
    }

    @ParameterizedTest
    @EnumSource
    void aDryRunWritesNothing(Kind kind) {
        OwnerId owner = owner(kind, "a");
        assertThat(reclaim(owner, Duration.ZERO)).isEqualTo(RECLAIMED);
        assertThat(server.command("DBSIZE")).isEqualTo("0");

        granted(acquire(owner));
        server.command("PEXPIRE", fenceKey(kind), Long.toString(DAY));
        assertThat(reclaim(owner, Duration.ZERO)).isEqualTo(HELD);
        assertThat(ttl(fenceKey(kind))).isLessThanOrEqualTo(DAY);
    }

    @ParameterizedTest
    @EnumSource
    void onlyANumberAfterTheLeasesLastShowsThatItHasEnded(Kind kind) {
        setFence(kind, LAST + 1);
        assertThat(reclaim(owner(kind, "a"), LEASE)).isEqualTo(LOST);
        assertThat(server.command("DBSIZE")).isEqualTo("1");
        setFence(kind, LAST);
        assertThat(reclaim(owner(kind, "a"), LEASE)).isEqualTo(RECLAIMED);
        assertThat(fence(kind)).isEqualTo(LAST);
        assertThat(ttl(fenceKey(kind))).as("outlasts the lease").isGreaterThan(DAY);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "READ", "WRITE"})
    void anOlderRivalIsDisplacedAndNotified(Kind kind) throws InterruptedException {
        OwnerId rival = holdingRival(kind);
        BlockingQueue<OwnerId> revoked = new LinkedBlockingQueue<>();
        GrantListener listener = new GrantListener() {
            @Override
            public void granted(String name, OwnerId owner, long grant) {}

            @Override
            public void resumed() {}

            @Override
            public void revoked(String name, OwnerId owner, String by) {
                revoked.add(owner);
            }
        };
        var subscription = store.subscribe(rival.client(), listener);
        try (subscription) {
            setFence(kind, GRANT - 1);
            assertThat(reclaim(owner(kind, "a"), LEASE)).isEqualTo(REPLACED);
            assertThat(revoked.poll(10, TimeUnit.SECONDS)).isEqualTo(rival);
        }
        assertThat(renew(rival, LEASE)).isFalse();
        assertThat(fence(kind)).isEqualTo(kind == Kind.LOCK ? LAST : GRANT);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "READ", "WRITE"})
    void aRivalStaysUnlessTheFenceShowsThatItIsOlder(Kind kind) {
        OwnerId rival = holdingRival(kind);
        setFence(kind, GRANT);
        assertThat(reclaim(owner(kind, "a"), LEASE)).isEqualTo(LOST);
        server.command("DEL", fenceKey(kind));
        assertThat(reclaim(owner(kind, "a"), LEASE)).as("after an eviction").isEqualTo(LOST);
        assertThat(renew(rival, LEASE)).isTrue();
    }

    @Test
    void permitsAreRestoredBeyondTheSizeAndCounted() {
        granted(acquire(owner(Kind.SEMAPHORE, "b")));
        setFence(Kind.SEMAPHORE, GRANT - 1);
        assertThat(reclaim(owner(Kind.SEMAPHORE, "a"), LEASE)).isEqualTo(RECLAIMED);
        assertThat(fence(Kind.SEMAPHORE)).isEqualTo(GRANT - 1);
        assertThat(leave(owner(Kind.SEMAPHORE, "b"))).isTrue();
        assertThat(busy(acquire(owner(Kind.SEMAPHORE, "c")))).isNotNull();
    }

    @Test
    void aReadersReclaimIsEvidenceAgainstAnOlderWriterButNotAgainstAnOlderReader() {
        assertThat(reclaim(owner(Kind.READ, "b"), LEASE, LAST + 1, LAST + 1, 0)).isEqualTo(RECLAIMED);
        assertThat(reclaim(owner(Kind.READ, "c"), LEASE, LAST + 2, LAST + 2, 0)).isEqualTo(RECLAIMED);
        leave(owner(Kind.READ, "b"));
        leave(owner(Kind.READ, "c"));
        assertThat(reclaim(owner(Kind.WRITE, "a"), LEASE)).isEqualTo(LOST);
        assertThat(reclaim(owner(Kind.READ, "a"), LEASE)).isEqualTo(RECLAIMED);
        assertThat(fence(Kind.READ)).isEqualTo(LAST + 2);
    }

    @Test
    void aWritersReclaimIsEvidenceAgainstAnOlderReaderAlsoAfterAReadersReclaim() {
        assertThat(reclaim(owner(Kind.READ, "b"), LEASE, LAST, LAST, 0)).isEqualTo(RECLAIMED);
        assertThat(reclaim(owner(Kind.WRITE, "c"), LEASE, LAST + 2, LAST + 2, 0))
                .isEqualTo(REPLACED);
        leave(owner(Kind.WRITE, "c"));
        assertThat(reclaim(owner(Kind.READ, "a"), LEASE)).isEqualTo(LOST);
    }

    @Test
    void eachLockOfABatchHasItsOwnKeysAndOutcome() {
        List<String> keys = new ArrayList<>();
        for (String name : List.of("missing", "ended", NAME)) keys.addAll(KeyLayout.LOCK.keys(name));
        server.command("SET", Keys.of("ended", "fence"), Long.toString(LAST + 1));
        granted(acquire(c));
        List<String> leases = List.of(a, b, c).stream()
                .map(owner -> lease(owner, LONGER, GRANT, LAST, 0))
                .toList();
        assertThat(run("lock_reclaim.lua", keys, String.join(" ", leases))).isEqualTo("201");
        assertThat(server.command("GET", Keys.of("missing", "lock"))).isEqualTo(a.text());
        assertThat(ttl(LOCK)).isGreaterThan(LEASE.toMillis());
    }

    private OwnerId holdingRival(Kind kind) {
        OwnerId rival = owner(kind == Kind.READ ? Kind.WRITE : kind, "b");
        granted(acquire(rival));
        return rival;
    }

    private Outcome reclaim(OwnerId owner, Duration ttl) {
        return reclaim(owner, ttl, GRANT, LAST, 0);
    }

    private Outcome reclaim(OwnerId owner, Duration ttl, long grant, long last, int epoch) {
        Kind kind = owner.mode().kind();
        List<String> keys = new ArrayList<>(keys(kind));
        String script = kind == Kind.LOCK ? "lock" : kind == Kind.SEMAPHORE ? "share" : "rw";
        if (script.equals("rw")) keys.add(Keys.of(NAME, "raised}:rw-fence"));
        String digit = run(script + "_reclaim.lua", keys, lease(owner, ttl, grant, last, epoch));
        return List.of(LOST, HELD, RECLAIMED, REPLACED).get(Integer.parseInt(digit));
    }

    private static String lease(OwnerId owner, Duration ttl, long grant, long last, int epoch) {
        return owner.text() + " " + ttl.toMillis() + " " + grant + " " + last + " " + epoch;
    }

    private String run(String script, List<String> keys, String leases) {
        ScriptRunner runner = new ScriptRunner(transport);
        String id = join(runner.run(CheckedScripts.load("server_probe.lua"), List.of(), List.of("")))
                .get(1);
        return join(runner.run(CheckedScripts.load(script), keys, List.of(id + "=1! ", leases)))
                .get(0);
    }

    private static OwnerId owner(Kind kind, String client) {
        return new OwnerId(client, 1, CLAIM, kind == Kind.SEMAPHORE ? Mode.permits(1, 1) : new Mode(kind, 1, 0));
    }

    private static List<String> keys(Kind kind) {
        return KeyLayout.of(kind).keys(NAME);
    }

    private static String fenceKey(Kind kind) {
        return keys(kind).get(1);
    }

    private void setFence(Kind kind, long number) {
        server.command("SET", fenceKey(kind), Long.toString(number), "PX", Long.toString(DAY));
    }

    private long fence(Kind kind) {
        return Long.parseLong(server.command("GET", fenceKey(kind)));
    }
}
