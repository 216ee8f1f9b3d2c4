package dev.holdfast.lock.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.LockListener.Arrival;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.election.LeaderListener;
import dev.holdfast.lock.fence.InMemoryFenceGate;
import dev.holdfast.lock.fence.StaleTokenException;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The values of the meters, in virtual time. */
@Tag("long")
class LockMetersTest {

    private static final Duration LEASE = Duration.ofSeconds(10);
    private static final LeaseOptions RENEWED = LeaseOptions.defaults().withDuration(LEASE);
    private static final LeaseOptions MANUAL = RENEWED.withRenewal(LeaseOptions.Renewal.MANUAL);

    private final VirtualTime time = new VirtualTime();
    private final MockClock clock = new MockClock();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    private final LockMeters meters = LockMeters.on(registry);
    private final FaultyStore wire = new FaultyStore(store);
    private final Locks locks = client(wire, meters);
    private final List<Locks> others = new ArrayList<>();

    private Locks client(LeaseStore wire, LockMeters meters) {
        return Locks.builder(wire)
                .time(time)
                .callbacks(new Trampoline())
                .listener(meters)
                .build();
    }

    /** A client of another process, which is not measured here. */
    private Locks other() {
        Locks other =
                Locks.builder(store).time(time).callbacks(new Trampoline()).build();
        others.add(other);
        return other;
    }

    /** A measured client without the faulty store, which has no plain locks. */
    private Locks withPlainLocks() {
        Locks client = client(store, meters);
        others.add(client);
        return client;
    }

    private void passes(Duration duration) {
        time.advance(duration);
        clock.add(duration);
    }

    @AfterEach
    void close() {
        wire.fault(Fault.NONE);
        locks.close();
        others.forEach(Locks::close);
    }

    private long timed(LockMeter meter, String... tags) {
        return registry.get(meter.definition().name()).tags(tags).timer().count();
    }

    private List<Double> bucketsInSeconds(LockMeter meter) {
        return Arrays.stream(registry.get(meter.definition().name())
                        .timer()
                        .takeSnapshot()
                        .histogramCounts())
                .map(bucket -> bucket.bucket(TimeUnit.SECONDS))
                .toList();
    }

    @Test
    void onlyWaitsAndHoldsHaveBucketsAboveThirtySeconds() {
        locks.lock("import").tryAcquire().orElseThrow().close();
        List<Double> common = List.of(0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1.0, 3.0, 10.0, 30.0);
        List<Double> longer = new ArrayList<>(common);
        longer.addAll(List.of(60.0, 120.0, 300.0, 1000.0));
        assertThat(bucketsInSeconds(LockMeter.ACQUIRE)).isEqualTo(longer);
        assertThat(bucketsInSeconds(LockMeter.HOLD)).isEqualTo(longer);
        assertThat(bucketsInSeconds(LockMeter.RENEWAL_LAG)).isEqualTo(common);
    }

    @Test
    void theUsersOwnBucketsReplaceAllDefaults() {
        MeterOptions own = MeterOptions.defaults().withObjectives(Duration.ofSeconds(5));
        try (Locks client = client(store, LockMeters.on(registry, own.withMostGroups(7)))) {
            client.lock("import").tryAcquire().orElseThrow().close();
        }
        for (LockMeter meter : List.of(LockMeter.ACQUIRE, LockMeter.HOLD, LockMeter.RENEWAL_LAG))
            assertThat(bucketsInSeconds(meter)).containsExactly(5.0);
    }

    @Test
    void thePercentileHistogramGetsNoFineBucketsAboveThirtySeconds() {
        List<Double> limits = new ArrayList<>();
        registry.config().meterFilter(new MeterFilter() {
            @Override
            public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
                if (id.getName().equals(LockMeter.HOLD.definition().name()))
                    config.getHistogramBuckets(true).forEach(nanos -> limits.add(nanos / 1e9));
                return config;
            }
        });
        try (Locks client =
                client(store, LockMeters.on(registry, MeterOptions.defaults().withPercentileHistogram(true)))) {
            client.lock("import").tryAcquire().orElseThrow().close();
        }
        assertThat(limits).hasSizeGreaterThan(60).endsWith(30.0, 60.0, 120.0, 300.0, 1000.0);
    }

    private double counted(LockMeter meter, String... tags) {
        return registry.get(meter.definition().name()).tags(tags).counter().count();
    }

    private double shown(LockMeter meter, String... tags) {
        return registry.get(meter.definition().name()).tags(tags).gauge().value();
    }

    @Test
    void holdsAndWaitsAreTimedByGroupAndKind() {
        LockLease lease = locks.lock("orders:42", MANUAL).tryAcquire().orElseThrow();
        passes(Duration.ofSeconds(3));
        lease.close();
        locks.semaphore("orders:42", 3)
                .withOptions(MANUAL)
                .tryAcquire()
                .orElseThrow()
                .close();

        assertThat(timed(LockMeter.ACQUIRE, "kind", "lock", "group", "orders", "outcome", "acquired"))
                .isEqualTo(1);
        assertThat(timed(LockMeter.ACQUIRE, "kind", "semaphore", "group", "orders", "outcome", "acquired"))
                .isEqualTo(1);
        assertThat(counted(LockMeter.ARRIVALS, "kind", "lock", "arrival", "fresh"))
                .isEqualTo(1);
        assertThat(registry.get("holdfast.lock.hold")
                        .tags("kind", "lock", "outcome", "released")
                        .timer()
                        .totalTime(TimeUnit.SECONDS))
                .isEqualTo(3);
    }

    @Test
    void waitsAreCountedByTheWayTheLeaseArrived() {
        LockLease first = locks.lock("a", MANUAL).tryAcquire().orElseThrow();
        CompletionStage<LockLease> second = locks.lock("a", MANUAL).acquireAsync();
        first.close();
        LockLease handed = second.toCompletableFuture().join();
        CompletionStage<LockLease> third = other().lock("a", MANUAL).acquireAsync();
        passes(Duration.ofMillis(40));
        handed.close();
        CompletionStage<LockLease> fourth = locks.lock("a", MANUAL).acquireAsync();
        passes(Duration.ofMillis(2000));
        third.toCompletableFuture().join().close();
        fourth.toCompletableFuture().join().close();

        assertThat(counted(LockMeter.ARRIVALS, "arrival", "hand_over")).isEqualTo(1);
        assertThat(counted(LockMeter.ARRIVALS, "arrival", "message")).isEqualTo(1);
        assertThat(counted(LockMeter.ARRIVALS, "arrival", "poll")).isZero();
        assertThat(registry.get("holdfast.lock.acquire")
                        .tags("outcome", "acquired")
                        .timer()
                        .max(TimeUnit.MILLISECONDS))
                .isBetween(2000.0, 2001.0);
    }

    @Test
    void failedCallsAreCountedByKind() {
        LockLease held = other().lock("a", MANUAL).tryAcquire().orElseThrow();
        assertThat(locks.lock("a", MANUAL).tryAcquire()).isEmpty();
        locks.lock("a", MANUAL).acquireAsync().toCompletableFuture().cancel(false);
        held.close();
        wire.fault(Fault.FORBIDDEN);
        assertThatThrownBy(() -> locks.lock("a", MANUAL).tryAcquire()).isInstanceOf(BackendUnavailableException.class);
        wire.fault(Fault.LOST_REPLY);
        var unanswered = locks.lock("a", MANUAL).tryAcquireAsync().toCompletableFuture();
        time.advance(Duration.ofSeconds(11));
        assertThatThrownBy(() -> unanswered.getNow(null)).hasCauseInstanceOf(OutcomeUnknownException.class);
        wire.fault(Fault.NONE);
        time.advance(Duration.ofSeconds(3)); // for the undo, which close() would await in real time
        locks.close();
        assertThatThrownBy(() -> locks.lock("a", MANUAL).tryAcquire()).isInstanceOf(IllegalStateException.class);

        for (String outcome : List.of("timeout", "cancelled", "unavailable", "unknown", "failed"))
            assertThat(timed(LockMeter.ACQUIRE, "outcome", outcome)).as(outcome).isEqualTo(1);
    }

    @Test
    void aRefusedMultiLockCountsOnce() throws Exception {
        other().lock("b", MANUAL).tryAcquire().orElseThrow();
        assertThat(locks.all("a", "b").tryAcquire()).isEmpty();
        assertThat(timed(LockMeter.ACQUIRE, "outcome", "timeout")).isEqualTo(1);
    }

    @Test
    void aConversionEndsOneHoldAndBeginsAnother() {
        DistributedReadWriteLock both = locks.readWriteLock("a").withOptions(MANUAL);
        try (LockLease write = both.writeLock().tryAcquire().orElseThrow();
                LockLease read = both.downgrade(write)) {
            assertThat(read.isHeld()).isTrue();
            Locks other = other();
            other.readWriteLock("a").readLock().tryAcquire().orElseThrow();
            assertThat(both.tryUpgrade(read)).isEmpty();
        }
        assertThat(timed(LockMeter.ACQUIRE, "kind", "read", "outcome", "acquired"))
                .isEqualTo(1);
        assertThat(timed(LockMeter.ACQUIRE, "kind", "write", "outcome", "timeout"))
                .isEqualTo(1);
        assertThat(timed(LockMeter.HOLD, "kind", "write", "outcome", "released"))
                .isEqualTo(1);
        assertThat(timed(LockMeter.HOLD, "kind", "read", "outcome", "released")).isEqualTo(1);
    }

    @Test
    void lossesAreCountedByCause() {
        locks.lock("a", MANUAL).tryAcquire().orElseThrow();
        passes(LEASE);
        LockLease taken = locks.lock("a", RENEWED).tryAcquire().orElseThrow();
        locks.inspector().forceReleaseAsync(Kind.LOCK, "a", "test");
        passes(LEASE);
        assertThat(taken.isHeld()).isFalse();

        assertThat(counted(LockMeter.LOST, "cause", "expired")).isEqualTo(1);
        assertThat(counted(LockMeter.LOST, "cause", "revoked")).isEqualTo(1);
        assertThat(counted(LockMeter.LOST, "cause", "refused")).isZero();
        assertThat(timed(LockMeter.HOLD, "outcome", "expired")).isEqualTo(1);
        assertThat(timed(LockMeter.HOLD, "outcome", "lost")).isEqualTo(1);
        assertThat(timed(LockMeter.HOLD, "outcome", "released")).isZero();
    }

    @Test
    void aReleaseThatFindsNoLeaseCountsAsALoss() {
        LockLease lease = locks.lock("a", MANUAL).tryAcquire().orElseThrow();
        wire.fault(Fault.LOST_REQUEST);
        locks.inspector().forceReleaseAsync(Kind.LOCK, "a", "nobody hears it");
        wire.fault(Fault.NONE);
        wire.deaf(true);
        locks.inspector().forceReleaseAsync(Kind.LOCK, "a", "test");
        lease.close();
        assertThat(counted(LockMeter.LOST, "cause", "refused")).isEqualTo(1);
    }

    @Test
    void gaugesCountHoldsAndWaitsWhenTheyAreRead() {
        LockLease lease = locks.lock("orders:1", MANUAL).tryAcquire().orElseThrow();
        locks.lock("orders:2", RENEWED).tryAcquire().orElseThrow();
        CompletionStage<LockLease> waiting = locks.lock("orders:1", MANUAL).acquireAsync();
        passes(Duration.ofSeconds(4));

        assertThat(shown(LockMeter.HELD, "group", "orders")).isEqualTo(2);
        assertThat(shown(LockMeter.WAITING, "group", "orders")).isEqualTo(1);
        assertThat(shown(LockMeter.LONGEST_HOLD, "group", "orders")).isEqualTo(4);
        assertThat(shown(LockMeter.LONGEST_WAIT, "group", "orders")).isEqualTo(4);
        assertThat(shown(LockMeter.REMAINING, "group", "orders")).isBetween(5.8, 6.0);

        lease.close();
        waiting.toCompletableFuture().join().close();
        passes(Duration.ofSeconds(1));
        assertThat(shown(LockMeter.HELD, "group", "orders")).isEqualTo(1);
        assertThat(shown(LockMeter.WAITING, "group", "orders")).isZero();
        assertThat(shown(LockMeter.LONGEST_WAIT, "group", "orders")).isZero();
    }

    @Test
    void theFirstCallerOfAClientIsShownWhileItWaits() {
        Locks other = other();
        other.lock("a", MANUAL).tryAcquire().orElseThrow();
        other.plainLock("b").tryAcquire().orElseThrow();
        other.semaphore("c", 1).tryAcquire().orElseThrow();
        other.readWriteLock("d").readLock().tryAcquire().orElseThrow();
        other.lock("e", MANUAL).tryAcquire().orElseThrow();
        locks.lock("a").acquireAsync();
        withPlainLocks().plainLock("b").acquireAsync();
        locks.semaphore("c", 1).acquireAsync();
        locks.readWriteLock("d").writeLock().acquireAsync();
        locks.all("e", "f").acquireAsync();

        for (String group : List.of("a", "b", "c", "d", "e"))
            assertThat(registry.find("holdfast.lock.waiting")
                            .tag("group", group)
                            .gauge())
                    .as(group)
                    .isNotNull();
        assertThat(registry.get("holdfast.lock.waiting").gauges()).allMatch(gauge -> gauge.value() == 1);
    }

    @Test
    void aCandidateIsNoWaiter() {
        locks.lock("leader", MANUAL).tryAcquire().orElseThrow().close();
        LockLease leader = other().lock("leader", RENEWED).tryAcquire().orElseThrow();
        try (LeaderElection election = LeaderElection.builder(locks.lock("leader", RENEWED))
                .time(time)
                .callbacks(new Trampoline())
                .build()) {
            election.campaign();
            passes(Duration.ofMinutes(10));
            assertThat(shown(LockMeter.WAITING)).isZero();
            assertThat(shown(LockMeter.LONGEST_WAIT)).isZero();

            leader.close();
            assertThat(election.isLeader()).isTrue();
            assertThat(registry.get("holdfast.lock.acquire").timers())
                    .allMatch(timer -> timer.totalTime(TimeUnit.SECONDS) == 0);
        }
    }

    @Test
    void aContendedPlainLockIsNoLostNotification() {
        Lease held = other().plainLock("a").tryAcquire().orElseThrow();
        CompletableFuture<Lease> next =
                withPlainLocks().plainLock("a").acquireAsync().toCompletableFuture();
        held.close();
        passes(Duration.ofSeconds(1));

        assertThat(next).isCompleted();
        assertThat(counted(LockMeter.ARRIVALS, "arrival", "poll")).isZero();
    }

    @Test
    void permitsAndLimitsAreSummedOverTheSemaphoresOfAGroup() {
        List<Lease> held = List.of(
                locks.semaphore("gateway:1", 12).tryAcquire(6).orElseThrow(),
                locks.semaphore("gateway:1", 12).tryAcquire(2).orElseThrow(),
                locks.semaphore("gateway:2", 3).tryAcquire().orElseThrow());
        Gauge used = registry.get("holdfast.semaphore.permits.held").gauge();
        Gauge limit = registry.get("holdfast.semaphore.permits.limit").gauge();
        assertThat(used.value()).isEqualTo(9);
        assertThat(limit.value()).isEqualTo(15);

        held.forEach(Lease::close);
        passes(Duration.ofSeconds(1));
        assertThat(used.value()).isZero();
        assertThat(limit.value()).isNaN();
    }

    @Test
    void listenersAddUpAndNoneIsCalledTwice() {
        List<Subject> heard = new ArrayList<>();
        LockListener mine = new LockListener() {
            @Override
            public void released(Subject subject, Duration held, ReleaseOutcome outcome) {
                heard.add(subject);
            }
        };
        try (Locks both = Locks.builder(store)
                .time(time)
                .listener(meters)
                .listener(meters.andThen(mine))
                .listener(mine)
                .build()) {
            both.lock("a", MANUAL).tryAcquire().orElseThrow().close();
        }
        assertThat(heard).hasSize(1);
        assertThat(timed(LockMeter.HOLD, "outcome", "released")).isEqualTo(1);
    }

    @Test
    void theListenersOfAnElectionAddUp() {
        try (LeaderElection election = LeaderElection.builder(locks.lock("jobs", RENEWED))
                .time(time)
                .callbacks(new Trampoline())
                .listener(meters.election("jobs"))
                .listener(meters.election("jobs"))
                .listener(new LeaderListener() {})
                .build()) {
            election.campaign();
            assertThat(shown(LockMeter.LEADING)).isEqualTo(1);
        }
    }

    @Test
    void twoMetersThatShareAGaugeWarnOnce() {
        Locks second = client(store, LockMeters.on(registry));
        others.add(second);
        try (Logs logs = Logs.of(LockMeters.class.getName())) {
            locks.lock("a", MANUAL).tryAcquire().orElseThrow();
            second.lock("b", MANUAL).tryAcquire().orElseThrow();
            assertThat(logs.warnings()).isEmpty();

            second.lock("a", MANUAL).acquireAsync();
            assertThat(logs.warnings()).singleElement().asString().contains("holdfast.lock.held", "one LockMeters");
        }
    }

    @Test
    void aFilterThatMergesGaugesWarnsOnce() {
        registry.config().meterFilter(MeterFilter.ignoreTags("group"));
        try (Logs logs = Logs.of(LockMeters.class.getName())) {
            locks.lock("a", MANUAL).tryAcquire().orElseThrow();
            assertThat(logs.warnings()).isEmpty();

            locks.lock("b", MANUAL).tryAcquire().orElseThrow();
            locks.lock("c", MANUAL).tryAcquire().orElseThrow();
            assertThat(logs.warnings()).singleElement().asString().contains("MeterFilter", "withTagger");
        }
    }

    @Test
    void theShortestRemainingTimeIsShownForAWhile() {
        LockLease lease = locks.lock("a", RENEWED).tryAcquire().orElseThrow();
        wire.fault(Fault.REFUSED);
        passes(Duration.ofMillis(8900));
        wire.fault(Fault.NONE);
        passes(Duration.ofMillis(1000));
        assertThat(lease.isHeld()).isTrue();
        assertThat(counted(LockMeter.RENEWAL_FAILURES)).isGreaterThan(2);
        assertThat(timed(LockMeter.RENEWAL_LAG)).isPositive();
        assertThat(registry.get("holdfast.lock.renewal.lag").timer().max(TimeUnit.MILLISECONDS))
                .isLessThan(1);
        assertThat(shown(LockMeter.REMAINING)).isBetween(0.1, 1.1);
        lease.close();
        passes(Duration.ofSeconds(30));
        assertThat(shown(LockMeter.REMAINING)).isBetween(0.1, 1.1);
        passes(Duration.ofMinutes(2));
        assertThat(shown(LockMeter.REMAINING)).isNaN();
    }

    @Test
    void lateMessagesAndReleaseRequestsAreCounted() {
        locks.lock("a", MANUAL).tryAcquire().orElseThrow();
        locks.inspector().requestReleaseAsync(Kind.LOCK, "a", "test");
        assertThat(counted(LockMeter.YIELD_REQUESTS)).isEqualTo(1);

        LockLease held = other().lock("b", MANUAL).tryAcquire().orElseThrow();
        CompletionStage<LockLease> waiter = locks.lock("b", MANUAL).acquireAsync();
        wire.fault(FaultyStore.Verb.LEAVE, Fault.LOST_REQUEST);
        waiter.toCompletableFuture().cancel(false);
        held.close();
        assertThat(counted(LockMeter.LATE_MESSAGES, "group", "b")).isEqualTo(1);
    }

    @Test
    void eachGracePeriodIsCountedOnce() {
        meters.gracePeriodEnded(12, 0, 1);
        assertThat(counted(LockMeter.GRACE_PERIODS)).isEqualTo(1);
    }

    @Test
    void electionsAreMeasured() {
        LeaderElection election = LeaderElection.builder(locks.lock("jobs:night", RENEWED))
                .time(time)
                .callbacks(new Trampoline())
                .listener(meters.election("jobs:night"))
                .build();
        election.campaign();
        passes(Duration.ofMillis(50));
        assertThat(shown(LockMeter.LEADING, "group", "jobs")).isEqualTo(1);
        election.close();
        assertThat(shown(LockMeter.LEADING, "group", "jobs")).isZero();
        assertThat(counted(LockMeter.ELECTED, "group", "jobs")).isEqualTo(1);
        assertThat(counted(LockMeter.ELECTION_LOST, "group", "jobs", "cause", "resigned"))
                .isEqualTo(1);
        assertThat(counted(LockMeter.ELECTION_LOST, "group", "jobs", "cause", "expired"))
                .isZero();
    }

    /** A counter that appears at 1 shows no rise: Prometheus would miss the first refusal. */
    @Test
    void aGatesCountersStartAtZeroWithTheFirstUseOfItsLocks() {
        meters.fence("before");
        locks.lock("orders:42", MANUAL).tryAcquire().orElseThrow().close();
        meters.fence("after");
        locks.semaphore("permits:1", 3)
                .withOptions(MANUAL)
                .tryAcquire()
                .orElseThrow()
                .close();

        for (LockMeter meter : List.of(LockMeter.FENCE_REFUSED, LockMeter.FENCE_ADMITTED)) {
            assertThat(registry.get(meter.definition().name()).counters())
                    .allMatch(counter -> counter.count() == 0)
                    .extracting(counter -> counter.getId().getTag("gate")
                            + ' '
                            + counter.getId().getTag("group"))
                    .as("permits have no fencing tokens")
                    .containsExactlyInAnyOrder("before orders", "after orders");
        }
    }

    @Test
    void refusedWritesAreCounted() {
        InMemoryFenceGate gate = new InMemoryFenceGate().telling(meters.fence("memory"));
        gate.admit("invoice:1", 7);
        assertThat(counted(LockMeter.FENCE_REFUSED, "gate", "memory", "group", "invoice"))
                .isZero();
        assertThatThrownBy(() -> gate.admit("invoice:1", 6)).isInstanceOf(StaleTokenException.class);
        gate.admitAsync("invoice:2", 1);
        assertThat(counted(LockMeter.FENCE_REFUSED, "gate", "memory", "group", "invoice"))
                .isEqualTo(1);
        assertThat(counted(LockMeter.FENCE_ADMITTED, "gate", "memory", "group", "invoice"))
                .isEqualTo(2);
    }

    @Test
    void manyNamesStayWithinTheLimitOfGroups() {
        LockMeters few = LockMeters.on(registry, MeterOptions.defaults().withMostGroups(5));
        LockLease lease = locks.lock("a", MANUAL).tryAcquire().orElseThrow();
        int before = 0;
        for (int i = 0; i < 100_000; i++) {
            few.acquired(new Subject(Kind.LOCK, "name-" + i), lease, Duration.ZERO, Arrival.FRESH);
            if (i == 10) before = registry.getMeters().size();
        }
        assertThat(registry.getMeters()).hasSize(before);
        assertThat(registry.getMeters().stream()
                        .map(Meter::getId)
                        .map(id -> id.getTag("group"))
                        .distinct())
                .containsExactlyInAnyOrder("a", "name-0", "name-1", "name-2", "name-3", "name-4", "other");
        assertThat(counted(LockMeter.ARRIVALS, "group", "other", "arrival", "fresh"))
                .isEqualTo(99_995);
    }

    /** Bytes, not nanoseconds: they are the same on a busy machine. */
    @Test
    void measuringANameInUseAllocatesNothing() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<Subject> subjects = IntStream.range(0, 100)
                .mapToObj(i -> new Subject(Kind.LOCK, "orders:" + i))
                .toList();
        Duration waited = Duration.ofMillis(1);
        LockLease lease = locks.lock("a", MANUAL).tryAcquire().orElseThrow();
        long before = 0;
        for (int round = 0; round < 1100; round++) {
            if (round == 100)
                before = threads.getThreadAllocatedBytes(Thread.currentThread().threadId());
            for (int i = 0; i < subjects.size(); i++) {
                meters.acquired(subjects.get(i), lease, waited, Arrival.FRESH);
                meters.released(subjects.get(i), waited, ReleaseOutcome.RELEASED);
            }
        }
        long bytes = threads.getThreadAllocatedBytes(Thread.currentThread().threadId()) - before;
        assertThat(bytes / 100_000.0).as("bytes for each hold").isLessThan(4);
    }

    @Test
    void aReopenedClientWithNewMetersIsShown() {
        locks.lock("jobs:a", MANUAL).tryAcquire().orElseThrow();
        meters.election("jobs").onElected(1);
        locks.close();
        LockMeters anew = LockMeters.on(registry);
        Locks reopened = client(store, anew);
        others.add(reopened);
        reopened.lock("jobs:b", MANUAL).tryAcquire().orElseThrow();
        CompletionStage<LockLease> waiting = reopened.lock("jobs:b", MANUAL).acquireAsync();
        anew.election("jobs").onElected(2);
        anew.election("jobs").onElected(3);
        passes(Duration.ofSeconds(4));

        assertThat(shown(LockMeter.HELD, "group", "jobs")).isEqualTo(1);
        assertThat(shown(LockMeter.WAITING, "group", "jobs")).isEqualTo(1);
        assertThat(shown(LockMeter.LONGEST_HOLD, "group", "jobs")).isEqualTo(4);
        assertThat(shown(LockMeter.LONGEST_WAIT, "group", "jobs")).isEqualTo(4);
        assertThat(shown(LockMeter.REMAINING, "group", "jobs")).isBetween(5.8, 6.0);
        assertThat(shown(LockMeter.LEADING, "group", "jobs")).isEqualTo(2);
        assertThat(timed(LockMeter.ACQUIRE, "outcome", "acquired")).isEqualTo(2);
        waiting.toCompletableFuture().cancel(false);
    }

    @Test
    void conversionsWithoutARequestAreTimedToo() {
        DistributedReadWriteLock both = locks.readWriteLock("a").withOptions(RENEWED);
        // Readers who wait behind another one of their client share what is asked for when that one is in.
        LockLease writing = both.writeLock().tryAcquire().orElseThrow();
        CompletableFuture<LockLease> first = both.readLock().acquireAsync().toCompletableFuture();
        CompletableFuture<LockLease> second = both.readLock().acquireAsync().toCompletableFuture();
        CompletableFuture<LockLease> third = both.readLock().acquireAsync().toCompletableFuture();
        writing.close();
        first.join().close();
        LockLease read = second.join();
        LockLease beside = third.join();
        int asked = wire.count(FaultyStore.Verb.CONVERT);
        assertThat(both.tryUpgrade(read)).isEmpty();
        assertThat(timed(LockMeter.ACQUIRE, "kind", "write", "outcome", "timeout"))
                .isEqualTo(1);
        beside.close();
        read.close();
        assertThatThrownBy(() -> both.tryUpgrade(read)).isInstanceOf(LeaseLostException.class);
        assertThat(timed(LockMeter.ACQUIRE, "kind", "write", "outcome", "failed"))
                .isEqualTo(1);
        assertThat(wire.count(FaultyStore.Verb.CONVERT)).isEqualTo(asked);
    }

    @Test
    void allRegisteredMetersAreDefined() {
        locks.lock("a", MANUAL).tryAcquire().orElseThrow().close();
        List<String> defined = Arrays.stream(LockMeter.values())
                .map(each -> each.definition().name())
                .toList();
        // This registry shows buckets as gauges of their own.
        assertThat(registry.getMeters())
                .extracting(each -> each.getId().getName().replace(".histogram", ""))
                .isSubsetOf(defined);
        assertThat(defined).doesNotHaveDuplicates().allMatch(name -> name.matches("holdfast(\\.[a-z]+){2,3}"));
    }

    @Test
    void metersDoNotKeepAClientAlive() {
        LockMeters other = LockMeters.on(registry);
        open(other);
        assertThat(other.clients()).isLessThanOrEqualTo(1);
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> {
            System.gc();
            return other.clients() == 0;
        });
    }

    private void open(LockMeters meters) {
        Locks.builder(new InMemoryLeaseStore(time)).time(time).listener(meters).build();
    }

    @Test
    void aGroupThatTheRegistryRefusesLeavesTheGaugesOfTheOthers() {
        registry.config().meterFilter(new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                if ("refused".equals(id.getTag("group"))) throw new IllegalArgumentException("not this group");
                return id;
            }
        });
        try (LockLease refused = locks.lock("refused:1").tryAcquire().orElseThrow();
                LockLease measured = locks.lock("orders:1").tryAcquire().orElseThrow()) {
            assertThat(refused.isHeld() && measured.isHeld()).isTrue();
            assertThat(registry.get("holdfast.lock.held")
                            .tag("group", "orders")
                            .gauge()
                            .value())
                    .isEqualTo(1);
        }
    }
}
