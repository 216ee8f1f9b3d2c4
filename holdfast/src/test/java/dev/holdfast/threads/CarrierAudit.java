package dev.holdfast.threads;

import dev.holdfast.Holdfast;
import dev.holdfast.HoldfastQuorum;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.SentinelServers;
import dev.holdfast.threads.ReachableMutexes.Found;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.StampedLock;
import org.redisson.Redisson;

/**
 * The program of {@link CarrierAuditTest}, for a JVM with one carrier.
 *
 * <p>A platform thread holds each mutex that the client can reach, as if it had been preempted there. Meanwhile a virtual thread
 * makes a call. A second virtual thread can run only if the caller has unmounted, and looks at what the caller waits for. So a
 * finding is certain, and a slow machine can only hide one.
 */
final class CarrierAudit {

    /** A call that takes longer probably waits for the mutex. */
    private static final Duration MOMENT = Duration.ofMillis(8);

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration QUORUM_LEASE = Duration.ofSeconds(3);

    private final Map<String, Callable<?>> calls = new LinkedHashMap<>();
    private final Set<String> findings = new TreeSet<>();
    private int pinnedWaits;

    /** Audits one client. The arguments are a {@link ClientLibrary} and its URI, or the URIs of a quorum. */
    public static void main(String[] args) throws Exception {
        Thread.ofPlatform().daemon().start(CarrierAudit::endWithTheParent);
        CarrierAudit audit = new CarrierAudit();
        Object client = args.length == 2 ? audit.connect(ClientLibrary.valueOf(args[0]), args[1]) : audit.connect(args);
        audit.run(client);
        IO.println("result " + audit.pinnedWaits + " " + audit.findings);
        Runtime.getRuntime().halt(0);
    }

    private static void endWithTheParent() {
        try {
            var _ = System.in.read();
        } catch (IOException ended) {
            // The same.
        }
        Runtime.getRuntime().halt(1);
    }

    private Holdfast connect(ClientLibrary library, String uri) {
        Holdfast client =
                builder(library, uri).namespace(UUID.randomUUID().toString()).connect();
        Locks locks = client.locks();
        addLocks(locks, LeaseOptions.defaults());
        calls.put("a permit", () -> locks.semaphore("pool", 5).acquire().release());
        calls.put(
                "a read lock",
                () -> locks.readWriteLock("page").readLock().acquire().release());
        calls.put("a plain lock", () -> locks.plainLock("key").acquire().release());
        calls.put("a latch", () -> client.latch("start", 1).await(Duration.ofMillis(1)));
        Counters counters = client.counters();
        CounterOptions exact = CounterOptions.defaults().withExactlyOnce(true);
        calls.put("an increment", counters.counter("views")::increment);
        calls.put("an exactly-once increment", counters.counter("orders", exact)::increment);
        calls.put("a rate limiter", client.rateLimiter("api", RateLimit.perSecond(1_000_000))::tryAcquire);
        return client;
    }

    private static Holdfast.Builder builder(ClientLibrary library, String uri) {
        return switch (library) {
            case LETTUCE -> Holdfast.builder(uri);
            case JEDIS -> Holdfast.builder(JedisTransport.connect(uri));
            case REDISSON -> {
                if (!uri.startsWith("redis-sentinel:")) yield Holdfast.builder(library.connect(uri));
                List<String> sentinels = ServerUri.parse(uri).hosts().stream()
                        .map(host -> "redis://" + host)
                        .toList();
                yield Holdfast.builder(RedissonTransport.of(Redisson.create(SentinelServers.config(sentinels))));
            }
        };
    }

    private HoldfastQuorum connect(String[] members) {
        HoldfastQuorum quorum = HoldfastQuorum.builder(members)
                .longestLease(QUORUM_LEASE)
                .connectTimeout(PATIENCE)
                .patience(PATIENCE)
                .connect();
        addLocks(quorum.locks(), LeaseOptions.defaults().withDuration(QUORUM_LEASE));
        return quorum;
    }

    private void addLocks(Locks locks, LeaseOptions options) {
        Lease held = locks.lock("held", options).acquireUninterruptibly();
        calls.put("a lock", () -> locks.lock("free", options).acquire().release());
        calls.put(
                "a timed wait",
                () -> locks.lock("held", options)
                        .tryAcquire(Duration.ofMillis(1))
                        .map(Lease::release));
        calls.put(
                "a renewal",
                () -> held.renewAsync()
                        .toCompletableFuture()
                        .handle((_, _) -> held)
                        .get());
    }

    private void run(Object client) throws Exception {
        for (int round = 0; round < 20; round++) for (Callable<?> call : calls.values()) new Caller(call).get();
        for (Found mutex : ReachableMutexes.from(client, CallbackExecutors.class))
            for (String call : calls.keySet()) if (!whileHeld(mutex, () -> observe(mutex, call))) break;
        // The application's threads take these, and are not pinned there.
        var _ = UUID.randomUUID();
        for (Found mutex : ReachableMutexes.from(Class.forName("sun.security.provider.NativePRNG")))
            for (Callable<?> call : calls.values()) whileHeld(mutex, () -> new Caller(call).awaitWithout(mutex));
    }

    /** Returns false if another thread keeps the mutex, as an event loop does with its selector. */
    private static boolean whileHeld(Found mutex, Callable<Caller> start) throws Exception {
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread.ofPlatform()
                .daemon()
                .start(() -> mutex.hold(() -> {
                    taken.complete(true);
                    done.join();
                }));
        boolean isHeld =
                taken.completeOnTimeout(false, 50, TimeUnit.MILLISECONDS).get();
        Caller caller = isHeld ? start.call() : null;
        done.complete(true);
        if (caller != null) caller.get();
        return isHeld;
    }

    private Caller observe(Found mutex, String call) throws InterruptedException {
        Caller caller = new Caller(calls.get(call));
        if (caller.thread.join(MOMENT)) return caller;
        FutureTask<Boolean> look = new FutureTask<>(caller::waitsForAMutex);
        if (Thread.startVirtualThread(look).join(MOMENT)) {
            if (look.resultNow()) findings.add(call + " unmounts at the " + mutex);
        } else if (caller.thread.getState() != Thread.State.RUNNABLE) {
            pinnedWaits++;
        }
        return caller;
    }

    /** A call on a virtual thread. */
    private final class Caller {

        private final FutureTask<?> result;
        private final Thread thread;

        Caller(Callable<?> call) {
            result = new FutureTask<>(call);
            thread = Thread.startVirtualThread(result);
        }

        boolean waitsForAMutex() {
            Object blocker = LockSupport.getBlocker(thread);
            return thread.getState() == Thread.State.BLOCKED
                    || blocker instanceof AbstractOwnableSynchronizer
                    || blocker instanceof StampedLock;
        }

        Caller awaitWithout(Found mutex) throws InterruptedException {
            if (!thread.join(Duration.ofSeconds(10))) findings.add("a call needs the " + mutex);
            return this;
        }

        void get() throws InterruptedException, ExecutionException, TimeoutException {
            result.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
