package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One client with thousands of leases: what it logs, what it keeps in memory, and how many it takes at once. */
@Timeout(120)
@Tag("long")
class ManyLeasesTest {

    private static final Duration TTL = LeaseOptions.defaults().duration();
    private static final LeaseOptions MANUAL = LeaseOptions.defaults().withRenewal(LeaseOptions.Renewal.MANUAL);

    private final VirtualTime time = new VirtualTime();
    private final FaultyStore wire = new FaultyStore(new InMemoryLeaseStore(time));
    private final List<WeakReference<Lease>> acquired = new ArrayList<>();
    private final Locks locks = Locks.builder(wire)
            .time(time)
            .callbacks(new Trampoline())
            .listener(new LockListener() {
                @Override
                public void acquired(Subject subject, Lease lease, Duration waited, Arrival arrival) {
                    acquired.add(new WeakReference<>(lease));
                }
            })
            .build();

    @AfterEach
    void close() {
        wire.fault(FaultyStore.Fault.NONE);
        locks.close();
    }

    @Test
    void leasesLostInAnOutageAreLoggedInOneLine() {
        List<Lease> leases = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            leases.add(locks.lock("device:" + i).acquireUninterruptibly());
            time.advance(Duration.ofMillis(50));
        }
        leases.add(locks.lock("meant to expire", MANUAL).acquireUninterruptibly());
        try (Logs logs = Logs.of("dev.holdfast.lock")) {
            wire.fault(FaultyStore.Fault.REFUSED);
            time.advance(TTL.plusSeconds(1));
            assertThat(leases).noneMatch(Lease::isHeld);
            assertThat(logs.messages().stream().filter(line -> line.contains("device:")))
                    .singleElement()
                    .asString()
                    .contains("200 leases were lost", "200 expired", "and 197 more");
        }
    }

    @Test
    void aThreadThatNeverUnlocksKeepsFewExpiredLeases() {
        Lock outer = locks.lock("outer").asJavaLock();
        assertThat(outer.tryLock()).isTrue();
        for (int i = 0; i < 2000; i++)
            assertThat(locks.lock("once:" + i, MANUAL).asJavaLock().tryLock()).isTrue();
        time.advance(TTL.multipliedBy(2));
        assertThat(locks.lock("last").asJavaLock().tryLock()).isTrue();
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> {
            System.gc();
            return acquired.stream().filter(lease -> !lease.refersTo(null)).count() < 300;
        });
        outer.unlock();
        for (int i = 0; i < 2000; i++)
            assertThatThrownBy(locks.lock("once:" + i).asJavaLock()::unlock).isInstanceOf(LeaseLostException.class);
    }

    @Test
    void fiftyThousandNamesAreHeldTogether() throws Exception {
        List<String> names =
                IntStream.range(0, 50_000).mapToObj(i -> "row:" + i).toList();
        MultiLease lease = locks.all(names).acquire();
        assertThat(wire.count(FaultyStore.Verb.ACQUIRE_ALL)).isEqualTo(500);
        assertThat(names).allMatch(name -> lease.lease(name).name().equals(name));
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void manyManualLeasesAreRenewedInParts() {
        List<String> names = IntStream.range(0, 250).mapToObj(i -> "row:" + i).toList();
        wire.fault(FaultyStore.Verb.RENEW, FaultyStore.Fault.HELD_REPLY);
        CompletableFuture<MultiLease> acquiring =
                locks.all(names).withOptions(MANUAL).acquireAsync().toCompletableFuture();
        assertThat(wire.count(FaultyStore.Verb.RENEW)).isEqualTo(100);
        wire.letGo();
        assertThat(wire.count(FaultyStore.Verb.RENEW)).isEqualTo(250);
        CompletableFuture<Void> renewing = acquiring.join().renewAsync().toCompletableFuture();
        assertThat(wire.count(FaultyStore.Verb.RENEW)).isEqualTo(350);
        wire.letGo();
        assertThat(renewing).isCompleted();
    }
}
