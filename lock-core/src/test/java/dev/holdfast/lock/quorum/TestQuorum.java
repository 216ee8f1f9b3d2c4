package dev.holdfast.lock.quorum;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.PausableTime;
import dev.holdfast.lock.testing.VirtualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * A quorum in virtual time: members in memory, each with its own clock and data that can be lost, and clients whose
 * connections can fail.
 */
final class TestQuorum {

    static final Duration LEASE = Duration.ofSeconds(10);
    static final Duration LONGEST = Duration.ofSeconds(30);

    final VirtualTime time = new VirtualTime();
    final List<Server> servers = new ArrayList<>();

    TestQuorum(int size) {
        for (int i = 0; i < size; i++) servers.add(new Server());
        time.advance(LONGEST);
    }

    /** One member's server. */
    final class Server implements TimeSource {

        private Duration ahead = Duration.ZERO;
        private final Map<String, GrantListener> clients = new HashMap<>();
        InMemoryLeaseStore data = new InMemoryLeaseStore(this);

        /** How long each reply takes. */
        Duration roundTrip = Duration.ZERO;

        /** Sets the server's clock ahead of the others, as if it had always been so. It runs at the same speed. */
        void setClockAhead(Duration by) {
            ahead = by;
            data = new InMemoryLeaseStore(this);
        }

        /** Sets the clock to the right time. */
        void setClockRight() {
            ahead = Duration.ZERO;
        }

        /** The server loses its data and keeps its clients. */
        void restartEmpty() {
            data = new InMemoryLeaseStore(this);
            clients.forEach(data::subscribe);
        }

        /** A member that always uses the server's current data. */
        LeaseStore present() {
            return (LeaseStore) Proxy.newProxyInstance(
                    TestQuorum.class.getClassLoader(), new Class<?>[] {LeaseStore.class}, (proxy, operation, args) -> {
                        if (operation.getName().equals("asMember")) return proxy;
                        if (operation.getName().equals("subscribe"))
                            clients.put((String) args[0], (GrantListener) args[1]);
                        Object result = operation.invoke(data.asMember(LONGEST), args);
                        return result instanceof CompletionStage<?> reply && !roundTrip.isZero() ? late(reply) : result;
                    });
        }

        private <T> CompletionStage<T> late(CompletionStage<T> reply) {
            CompletableFuture<T> late = new CompletableFuture<>();
            time.schedule(roundTrip.toNanos(), () -> Futures.forward(reply, late));
            return late;
        }

        @Override
        public long nanos() {
            return time.nanos() + ahead.toNanos();
        }

        @Override
        public long wallMillis() {
            return time.wallMillis() + ahead.toMillis();
        }

        @Override
        public Subscription schedule(long delayNanos, Runnable task) {
            return time.schedule(delayNanos, task);
        }
    }

    /** A client with one connection to each member. */
    final class Client {

        final List<FaultyStore> connections = new ArrayList<>();
        final PausableTime process = new PausableTime(time);
        final QuorumLeaseStore store;
        final Locks locks;

        Client(LockListener listener, int... members) {
            QuorumLeaseStore.Builder builder =
                    QuorumLeaseStore.builder().longestLease(LONGEST).time(process);
            for (int i : members) {
                FaultyStore connection = new FaultyStore(servers.get(i).present());
                builder.member("m" + connections.size(), (LeaseStore) connection);
                connections.add(connection);
            }
            store = builder.build();
            locks = Locks.builder(store)
                    .time(process)
                    .callbacks(Runnable::run)
                    .listener(listener)
                    .build();
        }
    }

    Client client() {
        return client(IntStream.range(0, servers.size()).toArray());
    }

    /** A client whose configuration names these servers, in this order. */
    Client client(int... members) {
        return new Client(new LockListener() {}, members);
    }

    static LeaseOptions options() {
        return LeaseOptions.defaults().withDuration(LEASE);
    }

    /** Lets time pass until the stage is done, at most a minute. */
    <T> T await(CompletionStage<T> stage) {
        for (int i = 0; i < 60_000 && !stage.toCompletableFuture().isDone(); i++) time.advance(Duration.ofMillis(1));
        if (!stage.toCompletableFuture().isDone()) throw new AssertionError("it does not complete within a minute");
        try {
            return stage.toCompletableFuture().getNow(null);
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    /** How many members have a holder or a waiter. */
    long membersInUse() {
        return servers.stream().filter(server -> server.data.size() > 0).count();
    }
}
