package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.PlainLock;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The plain lock in virtual time. */
@Tag("long")
class PlainLockTest {

    private static final String KEY = "orders:42";

    private final VirtualTime time = new VirtualTime();
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    /** When {@link #locks} tried to acquire, in nanoseconds. */
    private final List<Long> tries = new ArrayList<>();

    private final Locks locks =
            builder(recording(store)).listener(LockMeters.on(registry)).build();
    private final Locks other = builder(store).build();

    private Locks.Builder builder(LeaseStore on) {
        return Locks.builder(on).time(time).callbacks(new Trampoline());
    }

    private LeaseStore recording(LeaseStore target) {
        return (LeaseStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LeaseStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("plainKeys")) return recording(target.plainKeys());
                    if (method.getName().equals("acquire")) tries.add(time.nanos());
                    return method.invoke(target, arguments);
                });
    }

    @AfterEach
    void close() {
        locks.close();
        other.close();
    }

    private CompletableFuture<Lease> waiter() {
        return locks.plainLock(KEY).acquireAsync().toCompletableFuture();
    }

    @Test
    void theWatchdogKeepsItAndItHasNoToken() {
        Lease lease = locks.plainLock(KEY).tryAcquire().orElseThrow();
        time.advance(Duration.ofMinutes(5));
        assertThat(lease.isHeld()).isTrue();
        assertThat(lease).isNotInstanceOf(LockLease.class);
        assertThat(other.plainLock(KEY).tryAcquire()).isEmpty();
        assertThat(other.lock(KEY).tryAcquire())
                .as("the default lock of that name")
                .hasValueSatisfying(Lease::close);
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(store.size()).isZero();
    }

    @Test
    void aLeaseThatIsNotRenewedIsReportedLostBeforeTheNextHolderGetsIt() {
        LeaseOptions manual = LeaseOptions.defaults().withRenewal(LeaseOptions.Renewal.MANUAL);
        Lease lease = other.plainLock(KEY).withOptions(manual).tryAcquire().orElseThrow();
        CompletableFuture<LossCause> lost = lease.whenLost().toCompletableFuture();
        CompletableFuture<Boolean> reportedBefore = waiter().thenApply(next -> lost.isDone());
        time.advance(Duration.ofSeconds(31));
        assertThat(lost).isCompletedWithValue(LossCause.EXPIRED);
        assertThat(reportedBefore).isCompletedWithValue(true);
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.EXPIRED);
    }

    @Test
    void oneWaiterOfAClientPollsWithAJitteredBackoff() {
        Lease held = other.plainLock(KEY).tryAcquire().orElseThrow();
        List<CompletableFuture<Lease>> waiters =
                Stream.generate(this::waiter).limit(50).toList();
        time.advance(Duration.ofSeconds(5));
        List<Long> pauses = IntStream.range(1, tries.size())
                .mapToObj(i -> tries.get(i) - tries.get(i - 1))
                .toList();
        assertThat(pauses.get(0)).isBetween(1_000_000L, 2_000_000L);
        List<Long> late = pauses.subList(pauses.size() - 20, pauses.size());
        assertThat(late).allSatisfy(pause -> assertThat(pause).isBetween(50_000_000L, 101_000_000L));
        assertThat(late.stream().distinct()).hasSizeGreaterThan(5);
        held.close();
        time.advance(Duration.ofMillis(101));
        assertThat(waiters).filteredOn(CompletableFuture::isDone).containsExactly(waiters.get(0));
    }

    @Test
    void aClientWhoseCallersWaitLeavesTheKeyFreeAfterItsTurn() {
        Lease first = waiter().join();
        CompletableFuture<Lease> second = waiter();
        time.advance(Duration.ofMillis(20));
        assertThat(first.release()).isEqualTo(ReleaseOutcome.RELEASED);
        time.advance(Duration.ofMillis(2));
        assertThat(other.plainLock(KEY).tryAcquire()).hasValueSatisfying(Lease::close);
        time.advance(Duration.ofMillis(3));
        assertThat(second).isCompleted();
    }

    @Test
    void afterALongTurnItStaysFreeForAProgramThatPollsEvery100Millis() {
        Lease first = waiter().join();
        time.advance(Duration.ofSeconds(1));
        CompletableFuture<Lease> second = waiter();
        first.close();
        time.advance(Duration.ofMillis(105));
        assertThat(other.plainLock(KEY).isHeld()).isFalse();
        time.advance(Duration.ofMillis(10));
        assertThat(second).isCompleted();
        assertThat(other.plainLock(KEY).isHeld()).isTrue();
    }

    @Test
    void aShortTurnLeavesAShortGapHoweverLongTheCallersHaveWaited() {
        Lease held = other.plainLock(KEY).tryAcquire().orElseThrow();
        CompletableFuture<Lease> first = waiter();
        CompletableFuture<Lease> second = waiter();
        time.advance(Duration.ofSeconds(5));
        held.close();
        while (!first.isDone()) time.advance(Duration.ofMillis(1));
        time.advance(Duration.ofMillis(20));
        first.join().close();
        time.advance(Duration.ofMillis(6));
        assertThat(second).isCompleted();
    }

    @Test
    void waitsAndHoldsAreInTheMetersOfLocks() {
        Lease held = other.plainLock(KEY).tryAcquire().orElseThrow();
        CompletableFuture<Optional<Lease>> timed =
                locks.plainLock(KEY).tryAcquireAsync(Duration.ofSeconds(1)).toCompletableFuture();
        CompletableFuture<Lease> waiter = waiter();
        time.advance(Duration.ofSeconds(2));
        assertThat(timed).isCompletedWithValue(Optional.empty());
        assertThat(registry.get("holdfast.lock.waiting")
                        .tag("group", "orders")
                        .gauge()
                        .value())
                .isOne();
        held.close();
        time.advance(Duration.ofSeconds(1));
        waiter.join().close();
        for (String outcome : List.of("acquired", "timeout"))
            assertThat(registry.get("holdfast.lock.acquire")
                            .tags("group", "orders", "outcome", outcome)
                            .timer()
                            .count())
                    .isOne();
    }

    @Test
    void closingTheClientEndsItsPlainLocksAlsoThoseCreatedLater() {
        Lease lease = locks.plainLock(KEY).tryAcquire().orElseThrow();
        CompletableFuture<Lease> waiter = waiter();
        locks.close();
        assertThat(lease.isHeld()).isFalse();
        assertThat(waiter).isCompletedExceptionally();
        assertThat(store.size()).isZero();
        other.close();
        assertThatThrownBy(other.plainLock(KEY)::tryAcquire).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void whatCannotWorkIsRefusedWhenTheLockIsMade() {
        PlainLock lock = locks.plainLock(KEY);
        assertThatThrownBy(() -> lock.withOptions(LeaseOptions.defaults().withRetention(Duration.ofSeconds(1))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("cannot be retained");
        assertThatThrownBy(() -> locks.plainLock(" ")).hasMessageContaining("key must not be blank");
    }
}
