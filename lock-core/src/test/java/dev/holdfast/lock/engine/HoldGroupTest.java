package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.ClientClock;
import dev.holdfast.lock.testing.TestSeed;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link MultiLease#isHeld()} equals a full scan of the single leases, without making one. */
@Tag("long")
class HoldGroupTest {

    private static final LeaseOptions MANUAL = LeaseOptions.defaults().withRenewal(LeaseOptions.Renewal.MANUAL);

    private static final class Client implements TimeSource, AutoCloseable {

        final VirtualTime time = new VirtualTime();
        final ClientClock clock = new ClientClock(time);
        final Locks locks = Locks.builder(new InMemoryLeaseStore(time))
                .time(this)
                .callbacks(Runnable::run)
                .build();
        long wallClockReads;

        MultiLease acquire(int count, LeaseOptions options) throws InterruptedException {
            String[] names =
                    IntStream.range(0, count).mapToObj(i -> "order:" + i).toArray(String[]::new);
            return locks.all(names).withOptions(options).acquire();
        }

        @Override
        public long nanos() {
            return clock.nanos();
        }

        @Override
        public long wallMillis() {
            wallClockReads++;
            return clock.wallMillis();
        }

        @Override
        public Subscription schedule(long delayNanos, Runnable task) {
            return clock.schedule(delayNanos, task);
        }

        @Override
        public void close() {
            locks.close();
        }
    }

    @Test
    void itEqualsAFullScanAfterRandomEvents() throws InterruptedException {
        Random random = new Random(TestSeed.VALUE);
        int[] outcomes = new int[2];
        for (int run = 0; run < 250; run++)
            try (Client client = new Client();
                    MultiLease all = client.acquire(4, run % 2 == 0 ? MANUAL : LeaseOptions.defaults())) {
                for (int step = 0; step < 20; step++) {
                    randomEvent(client, (LeaseHandle) all.leases().get(random.nextInt(4)), random);
                    boolean expected = all.leases().stream().allMatch(Lease::isHeld);
                    outcomes[expected ? 1 : 0]++;
                    if (random.nextInt(4) > 0)
                        assertThat(all.isHeld())
                                .as("run %d, step %d", run, step)
                                .isEqualTo(expected);
                    client.clock.resume();
                }
            }
        assertThat(outcomes[0]).isGreaterThan(500);
        assertThat(outcomes[1]).isGreaterThan(500);
    }

    /** A stall or a suspension lasts until the check, so that no timer has ended a hold by then. */
    @SuppressWarnings("FutureReturnValueIgnored") // Renewing a lost lease fails, which is one of the cases.
    private static void randomEvent(Client client, LeaseHandle one, Random random) {
        Duration span = Duration.ofMillis(1 + random.nextInt(random.nextBoolean() ? 500 : 20_000));
        switch (random.nextInt(20)) {
            case 0 -> {
                if (random.nextBoolean()) one.close();
                else client.locks.inspector().forceRelease(Kind.LOCK, one.name(), "operator");
            }
            case 1, 2, 3 -> one.hold.renew(span);
            case 4, 5, 6, 7, 8 -> one.hold.renew();
            case 9, 10 -> client.clock.jumpWall(span);
            case 11, 12 -> client.clock.jumpWall(span.negated());
            case 13, 14 -> {
                client.clock.suspend();
                client.time.advance(span);
            }
            case 15, 16, 17 -> {
                client.clock.stall();
                client.time.advance(span);
            }
            default -> client.time.advance(span);
        }
    }

    @Test
    void aSuspensionAfterABackwardClockStepAndARenewalIsNoticed() throws InterruptedException {
        try (Client client = new Client();
                MultiLease all = client.acquire(2, MANUAL)) {
            assertThat(all.isHeld()).isTrue();
            client.clock.jumpWall(Duration.ofHours(-1));
            client.time.advance(Duration.ofSeconds(1));
            all.renew();
            client.clock.suspend();
            client.time.advance(Duration.ofMinutes(1));

            assertThat(all.isHeld()).isFalse();
            client.clock.resume();
        }
    }

    @Test
    void aCheckReadsAboutOneDeadlineAlsoWhileLeasesAreRenewed() throws InterruptedException {
        try (Client client = new Client();
                MultiLease all = client.acquire(300, LeaseOptions.defaults())) {
            long reads = 0;
            for (int check = 0; check < 1_000; check++) {
                client.time.advance(Duration.ofMillis(70));
                long before = client.wallClockReads;
                assertThat(all.isHeld()).isTrue();
                reads += client.wallClockReads - before;
            }
            assertThat(reads).isLessThan(3_000);
        }
    }
}
