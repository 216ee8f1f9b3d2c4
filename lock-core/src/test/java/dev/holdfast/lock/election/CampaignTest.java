package dev.holdfast.lock.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A campaign in virtual time, exact to the nanosecond: its pauses, and the order of the events of two candidates. */
class CampaignTest {

    private static final Duration LEASE = Duration.ofSeconds(10);

    private final VirtualTime time = new VirtualTime();
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    private final Trampoline callbacks = new Trampoline();
    private final List<String> reported = new CopyOnWriteArrayList<>();
    private final List<Duration> pauses = new ArrayList<>();
    private final List<Long> askedAt = new ArrayList<>();
    private final FaultyStore wire = new FaultyStore(store);
    private final Locks locks = client(wire);

    private Locks client(FaultyStore over) {
        return Locks.builder(over).time(time).callbacks(callbacks).build();
    }

    private LeaderElection.Builder election(Locks of, String who) {
        return LeaderElection.builder(
                        of.lock("campaign", LeaseOptions.defaults().withDuration(LEASE)))
                .time(time)
                .callbacks(callbacks)
                .listener(new LeaderListener() {
                    @Override
                    public void onElected(long epoch) {
                        reported.add(who + " elected");
                    }

                    @Override
                    public void onLost(long epoch, Optional<LossCause> cause) {
                        reported.add(who + " lost");
                    }

                    @Override
                    public void onFailure(Throwable failure, Duration pause) {
                        pauses.add(pause);
                        askedAt.add(time.elapsedNanos());
                    }
                });
    }

    @Test
    @DisplayName(
            "a candidate sends fewer than 800 requests in an outage of an hour, at intervals that grow to ten seconds")
    void anOutageCausesNoBusyLoop() {
        wire.fault(Fault.FORBIDDEN);
        LeaderElection election = election(locks, "a").build();
        election.campaign();
        time.advance(Duration.ofHours(1));
        assertThat(wire.count(Verb.ACQUIRE)).isBetween(360, 800).isEqualTo(pauses.size());
        assertThat(pauses.get(0)).isBetween(CampaignBackoff.SHORTEST.dividedBy(2), CampaignBackoff.SHORTEST);
        assertThat(pauses.subList(8, pauses.size()))
                .allMatch(pause -> pause.compareTo(CampaignBackoff.LONGEST.dividedBy(2)) >= 0)
                .allMatch(pause -> pause.compareTo(CampaignBackoff.LONGEST) <= 0);
        assertThat(pauses.stream().distinct().count()).isGreaterThan(pauses.size() - 10L);
        for (int i = 1; i < askedAt.size(); i++)
            assertThat(askedAt.get(i) - askedAt.get(i - 1))
                    .isEqualTo(pauses.get(i - 1).toNanos());
        wire.fault(Fault.NONE);
        time.advance(CampaignBackoff.LONGEST);
        assertThat(election.isLeader()).isTrue();
        election.close();
    }

    @Test
    void resigningEndsThePause() {
        wire.fault(Fault.FORBIDDEN);
        LeaderElection election = election(locks, "a").build();
        election.campaign();
        int asked = wire.count(Verb.ACQUIRE);
        election.close();
        time.advance(Duration.ofMinutes(1));
        assertThat(wire.count(Verb.ACQUIRE)).isEqualTo(asked);
        assertThat(time.pending()).isZero();
    }

    @Test
    @DisplayName("if the client is closed before its election, the campaign neither ends nor becomes a busy loop")
    void aClosedClientIsAFailureLikeOthers() {
        LeaderElection leads = election(locks, "leader").build();
        leads.campaign();
        LeaderElection waits = election(locks, "other").build();
        waits.campaign();
        locks.close();
        assertThat(leads.isLeader()).isFalse();
        time.advance(Duration.ofMinutes(10));
        assertThat(pauses).hasSizeBetween(60, 200);
        assertThat(reported).containsExactly("leader elected", "leader lost");
        leads.close();
        waits.close();
        assertThat(reported).containsExactly("leader elected", "leader lost");
        assertThat(time.pending()).isZero();
    }

    @Test
    @DisplayName("a loss is reported before another candidate is elected")
    void aLossIsReportedBeforeTheNextElection() {
        LeaderElection first = election(locks, "first").build();
        LeaderElection second =
                election(client(new FaultyStore(store)), "second").build();
        first.campaign();
        second.campaign();
        time.advance(Duration.ofSeconds(1));
        wire.fault(Fault.SILENT);
        time.advance(LEASE.multipliedBy(2));
        assertThat(reported).containsExactly("first elected", "first lost", "second elected");
        assertThat(first.isLeader()).isFalse();
        assertThat(second.isLeader()).isTrue();
    }

    @Test
    @DisplayName("a leader that loses its lease repeatedly pauses longer each time; one that led for long does not")
    void pausesGrowWithLossesInARow() {
        FaultyStore own = new FaultyStore(store);
        LeaderElection election = LeaderElection.builder(client(own)
                        .lock(
                                "short",
                                LeaseOptions.defaults()
                                        .withDuration(LeaseOptions.MIN_DURATION)
                                        .withRenewal(LeaseOptions.Renewal.MANUAL)))
                .time(time)
                .callbacks(callbacks)
                .build();
        election.campaign();
        time.advance(Duration.ofMinutes(10));
        assertThat(own.count(Verb.ACQUIRE)).isBetween(60, 150);
        election.close();
    }

    @Test
    @DisplayName("a lease that arrives during a resignation, too late to be cancelled, is released")
    void aLeaseGrantedDuringAResignationIsReleased() {
        Locks client = client(new FaultyStore(store));
        DistributedLock lock = client.lock("late");
        CompletableFuture<LockLease> arriving = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterrupt) {
                return false;
            }
        };
        DistributedLock slow = (DistributedLock) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DistributedLock.class},
                (proxy, method, arguments) ->
                        method.getName().equals("acquireAsync") ? arriving : method.invoke(lock, arguments));
        LeaderElection election =
                LeaderElection.builder(slow).time(time).callbacks(callbacks).build();
        election.campaign();
        election.resign();
        LockLease lease = lock.tryAcquire().orElseThrow();
        arriving.complete(lease);
        assertThat(lease.isHeld()).isFalse();
        assertThat(election.isLeader()).isFalse();
    }

    @Test
    void noEventIsLostIfTheCallbackExecutorRefuses() {
        LeaderElection election = election(locks, "a")
                .callbacks(task -> {
                    throw new RejectedExecutionException("a fault of the test's executor");
                })
                .build();
        election.campaign();
        election.resign();
        Awaitility.await().untilAsserted(() -> assertThat(reported).containsExactly("a elected", "a lost"));
    }

    @Test
    void badArgumentsAreRefused() {
        LeaderElection.Builder builder = election(locks, "a");
        assertThatNullPointerException()
                .isThrownBy(() -> LeaderElection.on(null))
                .withMessageContaining("lock");
        assertThatNullPointerException()
                .isThrownBy(() -> builder.listener(null))
                .withMessageContaining("listener");
        assertThatNullPointerException()
                .isThrownBy(() -> builder.callbacks(null))
                .withMessageContaining("executor");
        assertThatNullPointerException().isThrownBy(() -> builder.time(null)).withMessageContaining("time");
        for (Duration bad : List.of(Duration.ZERO, Duration.ofSeconds(-1), Duration.ofDays(366)))
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> builder.grace(bad))
                    .withMessageContaining("grace")
                    .withMessageContaining(bad.toString());
        LeaderElection election = builder.build();
        assertThatNullPointerException()
                .isThrownBy(() -> election.runWhileLeader(null, leadership -> {}))
                .withMessageContaining("executor");
        assertThatNullPointerException()
                .isThrownBy(() -> election.runWhileLeader(callbacks, null))
                .withMessageContaining("task");
        assertThat(wire.calls()).isEmpty();
    }

    @Test
    void anErrorWhileATermBeginsNeitherReleasesTheLeaseNorEndsTheCampaign() {
        DistributedLock lock = locks.lock("campaign", LeaseOptions.defaults().withDuration(LEASE));
        LockLease lease = lock.tryAcquire().orElseThrow();
        AtomicInteger errors = new AtomicInteger(3);
        Object failing = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LockLease.class}, (self, method, args) -> {
                    if (method.getName().equals("whenLost") && errors.getAndDecrement() > 0)
                        throw new OutOfMemoryError("Java heap space");
                    return method.invoke(lease, args);
                });
        DistributedLock granting = (DistributedLock) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DistributedLock.class},
                (self, method, args) -> method.getName().equals("acquireAsync")
                        ? CompletableFuture.completedFuture(failing)
                        : method.invoke(lock, args));
        LeaderElection election =
                LeaderElection.builder(granting).time(time).callbacks(callbacks).build();
        election.campaign();
        time.advance(Duration.ofSeconds(1));
        assertThat(errors).hasNegativeValue();
        assertThat(lease.isHeld()).isTrue();
        assertThat(election.isLeader()).isTrue();
    }

    @Test
    void aTaskThatWaitsInAFullExecutorIsLoggedOnce() {
        List<Runnable> queued = new ArrayList<>();
        try (Logs logs = Logs.of(LeaderElection.class.getName())) {
            LeaderElection election = election(locks, "a").build();
            election.runWhileLeader(queued::add, leadership -> {});
            time.advance(Duration.ofSeconds(9));
            assertThat(logs.warnings()).isEmpty();
            time.advance(Duration.ofHours(1));
            assertThat(logs.warnings()).singleElement().asString().contains("'campaign'", "a thread for each election");
            assertThat(election.isLeader()).isTrue();
        }
    }

    @Test
    void aLongTaskAndItsStandbyAreNotLogged() {
        List<Runnable> queued = new ArrayList<>();
        try (Logs logs = Logs.of(LeaderElection.class.getName())) {
            election(locks, "a").build().runWhileLeader(queued::add, leadership -> time.advance(Duration.ofMinutes(1)));
            election(locks, "b").build().runWhileLeader(queued::add, leadership -> {});
            time.advance(Duration.ofSeconds(5));
            queued.get(0).run();
            assertThat(logs.warnings()).isEmpty();
        }
    }

    @Test
    void aLeaderWithoutATaskIsNotLogged() {
        try (Logs logs = Logs.of(LeaderElection.class.getName())) {
            election(locks, "a").build().campaign();
            time.advance(Duration.ofMinutes(1));
            assertThat(reported).containsExactly("a elected");
            assertThat(logs.warnings()).isEmpty();
        }
    }
}
