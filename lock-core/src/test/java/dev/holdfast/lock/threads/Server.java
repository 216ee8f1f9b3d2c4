package dev.holdfast.lock.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.interleaving.Schedule;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.Remote;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** A server, the clients that reach it over connections, and what their callers hold. For {@code @Interleaved} tests. */
final class Server {

    final VirtualTime time = new VirtualTime();
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    private final Executor commands = Schedule.thread("server");
    private final List<Locks> clients = new ArrayList<>();
    private final Told told = new Told();
    private final List<FaultyStore> connections = new ArrayList<>();
    private final Map<Lease, Double> shares = new LinkedHashMap<>();
    private long lastToken;

    /** What the clients' listeners were told. */
    private static final class Told implements LockListener {

        private final AtomicInteger acquired = new AtomicInteger();
        private final AtomicInteger refused = new AtomicInteger();
        private final AtomicInteger ended = new AtomicInteger();

        private int answers() {
            return acquired.get() + refused.get();
        }

        @Override
        public void acquired(Subject subject, Lease lease, Duration waited, Arrival arrival) {
            acquired.incrementAndGet();
        }

        @Override
        public void refused(Subject subject, Duration waited, Refusal refusal) {
            refused.incrementAndGet();
        }

        @Override
        public void released(Subject subject, Duration held, ReleaseOutcome outcome) {
            ended.incrementAndGet();
        }

        @Override
        public void lost(Subject subject, Duration held, LossCause cause) {
            ended.incrementAndGet();
        }

        @Override
        public String toString() {
            return acquired + " acquired, " + refused + " refused, " + ended + " ended";
        }
    }

    Server() {
        Schedule.time(Schedule.random(2) == 0, () -> time.pending() > 0, time::step);
    }

    Locks client() {
        int number = clients.size() + 1;
        String name = "client " + number;
        FaultyStore connection = new FaultyStore(Remote.store(
                LeaseStore.class,
                store,
                commands,
                Schedule.thread(name + ", replies"),
                Schedule.thread(name + ", messages")));
        connections.add(connection);
        // Time may jump to the next timer while a reply is on its way, and that is no outage.
        Locks.Builder settings = Locks.builder(connection)
                .patience(Duration.ofDays(1))
                .time(time)
                .listener(told)
                .callbacks(Schedule.threads(name + ", callback"));
        Locks client = EngineAccess.withClientId(settings, "client" + number, new Random(number)::nextLong)
                .build();
        clients.add(client);
        return client;
    }

    /** All connections are new ones: messages may have been lost, and this may be another server. */
    void reconnect() {
        connections.forEach(FaultyStore::resumed);
    }

    /** What a holder does: it finds nobody else, and a greater token than the one before. */
    void hold(LockLease lease) {
        hold(lease, 1);
        Schedule.whole(() -> {
            if (!lease.isHeld()) return;
            assertThat(lease.fencingToken()).as("token").isGreaterThan(lastToken);
            lastToken = lease.fencingToken();
        });
    }

    /**
     * What several may do together.
     *
     * @param share which part of the lock or semaphore this lease has; those of all holders are 1 at most
     */
    void hold(Lease lease, double share) {
        Schedule.whole(() -> {
            // Whoever stood still for longer than the lease is no holder.
            if (!lease.isHeld()) return;
            shares.keySet().removeIf(other -> !other.isHeld());
            shares.put(lease, share);
            assertThat(shares.values().stream().mapToDouble(each -> each).sum())
                    .as("share of %s", shares)
                    .isLessThanOrEqualTo(1);
        });
    }

    /** Waits until nobody holds or waits, in the clients and in the store. Each lease has had one end, which may be reported before its conversion. */
    void assertIdle() {
        Schedule.await(
                this,
                () -> store.size() == 0
                        && clients.stream().allMatch(client -> EngineAccess.names(client) == 0)
                        && told.ended.get() == told.acquired.get());
    }

    /** As {@link #assertIdle()}. Each of so many calls has had one answer. */
    void assertIdle(int calls) {
        Schedule.await(this, () -> told.answers() >= calls);
        assertIdle();
        assertThat(told.answers()).as("answers: %s", this).isEqualTo(calls);
    }

    @Override
    public String toString() {
        return store.size() + " names in the store, "
                + clients.stream().map(EngineAccess::names).toList() + " in the clients, " + told;
    }
}
