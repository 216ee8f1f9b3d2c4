package dev.holdfast.examples.check.client;

import dev.holdfast.Holdfast;
import dev.holdfast.HoldfastQuorum;
import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.Recorder;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.examples.check.judge.Comparison;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.Locks;
import dev.holdfast.rig.ParentJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** The main class of a client JVM. It does its {@link Task} as it is {@linkplain Order ordered}. */
public final class Client {

    /** For requests that are open in the end. */
    private static final long LAST_WAIT_MILLIS = 10_000;

    private static final int WORK_MILLIS = 12;
    private static final int MILD_WORK_MILLIS = 4;

    /** So that nothing stays on a server of somebody else, even if the whole run is killed. */
    private static final Duration EXPIRY = Duration.ofHours(1);

    private final Task.Common task;
    private final List<String> uris;
    private final Recorder history;
    private final AtomicBoolean clinging = new AtomicBoolean();
    private final AtomicBoolean over = new AtomicBoolean();
    private final Random random;
    private final int number;
    private final ParentJvm parent;

    /** Each thread waits here until its write was taken or refused. */
    private final Map<String, Semaphore> writes = new HashMap<>();

    private final List<Thread> own = new ArrayList<>();
    private final List<Thread> naive = new ArrayList<>();

    private Client(Task own, ParentJvm parent) throws IOException {
        this.parent = parent;
        number = own.client();
        uris = own.uris();
        task = own.common();
        random = new Random(task.seed() + number);
        history = new Recorder(Path.of(task.directory(), "client-" + number + History.FILES));
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        ParentJvm parent = ParentJvm.connect();
        Client client = new Client(parent.next(Task.class), parent);
        client.connect();
        parent.send(new Task.Ready(client.number));
        while (true) client.follow(parent.next(Order.class));
    }

    private void follow(Order order) {
        switch (order) {
            case Order.Begin(long origin) -> {
                history.begin(origin);
                own.forEach(Thread::start);
                naive.forEach(Thread::start);
            }
            case Order.Cling(boolean now) -> clinging.set(now);
            case Order.Written(String who) ->
                Objects.requireNonNull(writes.get(who)).release();
            case Order.End() -> new Thread(this::end).start();
        }
    }

    private void write(String who, String name, long token) throws InterruptedException {
        parent.send(new Task.Write(who, name, token));
        Objects.requireNonNull(writes.get(who)).acquire();
    }

    /** Connects as soon as the server lets it: a client may be started while something is broken. */
    private void connect() {
        Holdfast holdfast = Holdfast.builder(uris.get(0)).failFast(false).connect();
        LeaseOptions lease = LeaseOptions.defaults().withDuration(Duration.ofMillis(task.leaseMillis()));
        Locks locks = uris.size() == 1 ? holdfast.locks() : quorum();
        if (task.mild()) {
            compete(holdfast, locks);
            return;
        }
        for (String name : Task.LOCKS) {
            for (int i = 0; i < task.threads(); i++) {
                contender(own, name, TestedLock.of(locks.lock(task.prefix() + name, lease)), WORK_MILLIS, WORK_MILLIS);
            }
        }
        for (String twin : task.twins()) {
            if (!twin.equals(Check.COUNTS.twin())) {
                String name = twin + "/a";
                TestedLock lock = new NaiveLock(holdfast.transport(), task.prefix() + name, twin);
                contender(naive, name, lock, 4 * WORK_MILLIS, (int) (NaiveLock.LEASE_MILLIS * 3 / 2));
            }
        }
        if (uris.size() == 1) {
            AtomicCounter counter = counter(holdfast, Task.COUNTER);
            adder(own, Task.COUNTER, counter::increment);
            adder(own, Task.COUNTER, counter::increment);
        }
        if (task.twins().contains(Check.COUNTS.twin())) {
            String name = Check.COUNTS.twin() + "/hits";
            AtomicCounter counter = counter(holdfast, name);
            adder(naive, name, () -> {
                long next = counter.get() + 1;
                counter.set(next);
                return next;
            });
        }
    }

    /** The mild phase: locks with default options, and plain locks with the same TTL. */
    private void compete(Holdfast holdfast, Locks locks) {
        for (String name : Task.MILD_LOCKS) {
            boolean plain = name.startsWith(Comparison.BASELINE);
            TestedLock lock = plain
                    ? new PlainLock(holdfast.transport(), task.prefix() + name, Duration.ofMillis(task.leaseMillis()))
                    : TestedLock.of(locks.lock(task.prefix() + name));
            for (int i = 0; i < task.threads(); i++) {
                contender(plain ? naive : own, name, lock, MILD_WORK_MILLIS, MILD_WORK_MILLIS);
            }
        }
    }

    private Locks quorum() {
        return HoldfastQuorum.builder(uris.toArray(String[]::new))
                .longestLease(Duration.ofMillis(task.leaseMillis()))
                .failFast(false)
                .connect()
                .locks();
    }

    private AtomicCounter counter(Holdfast holdfast, String name) {
        return holdfast.counter(task.prefix() + name, CounterOptions.defaults().withExpiry(EXPIRY));
    }

    private void contender(List<Thread> threads, String name, TestedLock lock, int shortMillis, int longMillis) {
        threads.add(new Thread(new Contender(
                nextThread(),
                name,
                lock,
                shortMillis,
                longMillis,
                this::write,
                history,
                new Random(random.nextLong()),
                clinging,
                over)));
    }

    /** A thread that adds one to a counter again and again. */
    private void adder(List<Thread> threads, String name, LongSupplier addition) {
        String who = nextThread();
        threads.add(new Thread(() -> {
            try {
                while (!over.get()) {
                    add(who, name, addition);
                    TimeUnit.MILLISECONDS.sleep(10);
                }
            } catch (InterruptedException ended) {
                // The run is over.
            }
        }));
    }

    private void add(String who, String name, LongSupplier addition) {
        history.add(who, What.ADDS, name, 0);
        try {
            history.add(who, What.ADDED, name, addition.getAsLong());
        } catch (BackendUnavailableException failure) {
            history.add(who, What.REJECTED, name, 0, failure.toString());
        } catch (RuntimeException failure) {
            history.add(who, What.UNSURE, name, 0, failure.toString());
        }
    }

    private String nextThread() {
        String who = number + "." + (own.size() + naive.size() + 1);
        writes.put(who, new Semaphore(0));
        return who;
    }

    /** Waits for the last answers. */
    private void end() {
        over.set(true);
        clinging.set(false);
        naive.forEach(Thread::interrupt);
        try {
            long left = LAST_WAIT_MILLIS;
            for (Thread thread : own) {
                while (thread.isAlive() && left > 0) {
                    thread.join(10);
                    left -= 10;
                }
            }
        } catch (InterruptedException never) {
            // It ends all the same.
        }
        // Connections to servers that are gone would take their time to close.
        Runtime.getRuntime().halt(0);
    }
}
