package dev.holdfast.scenarios;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.holdfast.scenarios.Application.Call;
import dev.holdfast.scenarios.Application.Operation;
import dev.holdfast.scenarios.Scenario.Connection;
import dev.holdfast.scenarios.Scenario.Harm;
import dev.holdfast.scenarios.Scenario.Primitive;
import dev.holdfast.scenarios.Scenario.State;
import dev.holdfast.scenarios.Timeline.Moment;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/** The steps of one scenario, which are the same for both libraries. A subject and a rival share one name. */
final class Trial {

    /** Longer than a lease, so that the hold depends on a renewal after the event has begun. */
    private static final Duration HOLD = Duration.ofSeconds(35);

    /** How long a call, or the wait for a free lock, may take once the servers are available. An orphaned lease takes longer. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** The time between the event and the steps that come after it. */
    private static final Duration SETTLE = Duration.ofSeconds(5);

    /** By then a rival with a grace period enters, unless the holder has reclaimed its lease. */
    private static final Duration BEYOND_GRACE = HoldfastClient.GRACE_PERIOD.plus(SETTLE);

    /** The default retry timeout, less a margin for calls that began just before the event. */
    private static final Duration RETRIES = Duration.ofSeconds(9);

    /** How long a client may take to reconnect, and to wait out its pause at a new primary. */
    private static final Duration RECOVERY = Duration.ofSeconds(3);

    /** Where packets are dropped, a client without a lease first waits this long for a connection to the dead host. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** This long after a promotion, the old primary still acknowledges writes. */
    private static final Duration HAND_OVER = Duration.ofMillis(300);

    /**
     * By then a closed socket has delivered what it was sending when the cut began, and a lease from that has not expired.
     * Linux doubles its retransmission timeout from 0.2 s, so it sends after about 13 and 26 s.
     */
    private static final Duration RETRANSMISSION = Duration.ofSeconds(20);

    /** The first hold takes twice this, to outlast Holdfast's pause at a new primary, which hides the loss of a shorter one. */
    private static final long LONG_WORK_MILLIS = 3000;

    private static final long WORK_MILLIS = 100;
    private static final long RETRY_MILLIS = 500;

    final Scenario scenario;
    final Witness witness = new Witness();

    /** Completes when the subject holds its rarely used name. */
    final CompletableFuture<Void> rareGrant = new CompletableFuture<>();

    private final Tally tally = new Tally(witness);
    private final Timeline timeline;
    private final String name;
    private final Actor subject;
    private final Actor rival;

    Trial(Scenario scenario, Testbed testbed, Timeline timeline) {
        this.scenario = scenario;
        this.timeline = timeline;
        name = Deployment.name(scenario.toString());
        subject = new Actor(testbed.subjects(), group(), scenario.connection());
        rival = new Actor(
                testbed.rivals(),
                rivalGroup(),
                scenario.connection() == Connection.PEER ? Connection.PEER : Connection.BUILT_IN);
    }

    /** The primitives of a state share a client, unless it needs other options or must be idle: any call would wake it up. */
    private String group() {
        if (scenario.primitive().isExactlyOnce()) return "patient";
        return switch (scenario.state()) {
            case IDLE, FIRST_CALL -> name;
            case RARELY_USED, LATE_RIVAL, RELEASING -> scenario.state().name();
            // Connecting takes most of the CPU time, and the two states above cover quiet clients.
            default ->
                scenario.primitive().hasGracePeriod()
                        ? "active"
                        : scenario.state().name();
        };
    }

    private String rivalGroup() {
        if (scenario.primitive().isExactlyOnce()) return "patient";
        return scenario.state() == State.LATE_RIVAL ? "late" : "rival";
    }

    void connect() throws Exception {
        subject.require(Operation.CONNECT);
        rival.require(Operation.CREATE);
    }

    /** Long before the event. */
    void warmUp() throws InterruptedException {
        if (!isCounter()) rival.use(Operation.ACQUIRE);
        if (scenario.state() != State.FIRST_CALL) subject.use(Operation.ACQUIRE);
    }

    /** Just before the event, so that a lease is fresh when it begins. */
    void prepare() throws Exception {
        switch (scenario.state()) {
            case HOLDING, RELEASING -> subject.hold();
            case WAITING, LONG_HOLDS -> rival.hold();
            case CALLING, SERVING, GIVING_UP -> subject.use(Operation.ACQUIRE);
            case OVERWRITING -> subject.require(Operation.SET_TO_1);
            case BUSY, RARELY_USED, LATE_RIVAL, IDLE, FIRST_CALL -> {}
        }
        tally.replicated();
    }

    /** From just before the event to the end. */
    void run(ExecutorService threads) throws Exception {
        switch (scenario.state()) {
            case HOLDING -> releaseAfter(timeline.begun(), HOLD, threads);
            case RELEASING -> releaseAfter(timeline.begun(), Duration.ZERO, threads);
            case WAITING -> {
                Future<?> waiter = threads.submit(() -> subject.use(Operation.ACQUIRE));
                timeline.over().await(SETTLE);
                rival.release();
                waiter.get();
            }
            case CALLING -> {
                timeline.begun().await(Duration.ZERO);
                subject.use(Operation.TRY_ACQUIRE);
            }
            case BUSY -> {
                Future<?> other = threads.submit(() -> isCounter() || rival.keepBusy(WORK_MILLIS));
                subject.keepBusy(WORK_MILLIS);
                other.get();
            }
            case LONG_HOLDS -> {
                Future<?> other = threads.submit(() -> {
                    // The hold that a failover may lose has to outlast the failover too.
                    subject.use(Operation.ACQUIRE, 2 * LONG_WORK_MILLIS);
                    return subject.keepBusy(LONG_WORK_MILLIS);
                });
                timeline.begun().await(HAND_OVER);
                rival.release();
                rival.keepBusy(LONG_WORK_MILLIS);
                other.get();
            }
            case RARELY_USED, LATE_RIVAL -> {
                timeline.losingWrites().await(Duration.ZERO);
                if (subject.call(Operation.ACQUIRE).isPresent()) {
                    subject.enter();
                    rareGrant.complete(null);
                    releaseAfter(timeline.over(), BEYOND_GRACE, threads);
                }
            }
            case SERVING -> {
                RequestPool.serve(timeline, witness, subject::request);
                timeline.over().await(SETTLE);
                subject.use(Operation.TRY_ACQUIRE);
            }
            case GIVING_UP -> {
                giveUp();
                return;
            }
            case OVERWRITING -> {
                overwrite();
                return;
            }
            case IDLE, FIRST_CALL -> {
                timeline.over().await(SETTLE);
                subject.use(Operation.ACQUIRE);
            }
        }
        timeline.over().await(Duration.ZERO);
        Moment end = Moment.now();
        if (isCounter()) readCount(end);
        else if (!witness.harms().containsKey(Harm.BLOCKED_LOCK)) intrude(end);
    }

    private void giveUp() throws Exception {
        timeline.begun().await(Duration.ZERO);
        subject.use(Operation.TRY_ACQUIRE);
        timeline.over().await(RETRANSMISSION);
        if (rival.require(Operation.TRY_ACQUIRE) == 0)
            witness.record(Harm.ORPHANED_LOCK, "the rival is refused, although nobody holds the name");
    }

    private void overwrite() throws Exception {
        timeline.begun().await(Duration.ZERO);
        subject.call(Operation.SET_TO_1);
        timeline.over().await(Duration.ZERO);
        while (subject.call(Operation.SET_TO_2).isEmpty()) {
            if (isOverdue(timeline.over())) {
                witness.record(Harm.FAILED_CALL, "set(2) is never confirmed");
                return;
            }
            MILLISECONDS.sleep(RETRY_MILLIS);
        }
        timeline.over().await(RETRANSMISSION);
        long value = rival.require(Operation.GET);
        if (value != 2) witness.record(Harm.LATE_WRITE, "the value is " + value + " after a confirmed set(2)");
    }

    private void releaseAfter(Moment start, Duration hold, ExecutorService threads) throws Exception {
        Moment released = new Moment();
        Future<?> intruder = threads.submit(() -> {
            if (scenario.state() == State.LATE_RIVAL) timeline.over().await(Duration.ZERO);
            return intrude(released);
        });
        start.await(hold);
        subject.release();
        released.reach();
        intruder.get();
    }

    /** The rival tries until it gets in, which it must soon after the lock has become free. */
    private boolean intrude(Moment free) throws InterruptedException {
        while (!rival.use(Operation.TRY_ACQUIRE)) {
            if (isOverdue(free)) {
                witness.record(Harm.BLOCKED_LOCK, "the rival cannot get the free lock");
                return false;
            }
            MILLISECONDS.sleep(RETRY_MILLIS);
        }
        return true;
    }

    private void readCount(Moment end) throws InterruptedException {
        OptionalLong count = rival.call(Operation.GET);
        while (count.isEmpty() && !isOverdue(end)) {
            MILLISECONDS.sleep(RETRY_MILLIS);
            count = rival.call(Operation.GET);
        }
        count.ifPresentOrElse(tally::read, () -> witness.record(Harm.FAILED_CALL, "the rival cannot read the count"));
    }

    /** By the text of the exception, which is all that a child JVM reports. */
    private Harm classify(Operation operation, String failure) {
        // Redisson resends commands, so none of its exceptions says that nothing was executed.
        boolean unknown = failure.contains("OutcomeUnknownException") || scenario.connection() == Connection.PEER;
        boolean unconfirmed = failure.contains("DurabilityException");
        if (operation == Operation.INCREMENT && (unknown || unconfirmed)) return Harm.UNKNOWN_INCREMENT;
        if (unknown && (operation == Operation.SET_TO_1 || operation == Operation.SET_TO_2)) return Harm.UNKNOWN_WRITE;
        if (unconfirmed) return Harm.REFUSAL;
        Duration recovery = scenario.event().isOnRealNetwork() ? RECOVERY.plus(CONNECT_TIMEOUT) : RECOVERY;
        boolean longOutage =
                timeline.begun().isPast(RETRIES) && !timeline.over().isPast(recovery);
        return longOutage && (unknown || failure.contains("BackendUnavailableException"))
                ? Harm.TIMEOUT
                : Harm.FAILED_CALL;
    }

    private boolean isOverdue(Moment since) {
        return since.isPast(LIMIT) && timeline.over().isPast(LIMIT);
    }

    private boolean isCounter() {
        return scenario.primitive().isCounter();
    }

    /** The subject or the rival. Only the subject's failed calls and releases are recorded. */
    private final class Actor {

        private final Application application;
        private final String group;
        private final Connection connection;

        Actor(Application application, String group, Connection connection) {
            this.application = application;
            if (scenario.primitive() == Primitive.UNPROTECTED_LOCK) this.group = group + "/unprotected";
            else this.group = scenario.primitive().hasGracePeriod() ? group + "/grace" : group;
            this.connection = connection;
        }

        void hold() throws Exception {
            require(Operation.ACQUIRE);
            enter();
        }

        boolean keepBusy(long workMillis) throws InterruptedException {
            while (!timeline.over().isPast(SETTLE.multipliedBy(2))) {
                use(Operation.ACQUIRE, workMillis);
                MILLISECONDS.sleep(isCounter() ? WORK_MILLIS : WORK_MILLIS / 2);
            }
            return true;
        }

        boolean use(Operation acquisition) throws InterruptedException {
            return use(acquisition, WORK_MILLIS);
        }

        /** Increments once, or acquires in this way, works and releases. Returns whether it got in. */
        boolean use(Operation acquisition, long workMillis) throws InterruptedException {
            if (isCounter()) {
                call(Operation.INCREMENT).ifPresent(tally::acknowledged);
                return true;
            }
            OptionalLong acquired = call(acquisition);
            if (acquired.orElse(1) == 0) blame(Harm.FAILED_CALL, "the free lock was refused");
            if (acquired.orElse(0) == 0) return false;
            enter();
            MILLISECONDS.sleep(workMillis);
            release();
            return true;
        }

        /** Increments or tries once, on a name of the calling thread. Throws if the call fails. */
        void request() {
            String own = name + "/" + Thread.currentThread().getName();
            if (isCounter()) submit(Operation.INCREMENT, own).join();
            else if (submit(Operation.TRY_ACQUIRE, own).join() == 1)
                submit(Operation.RELEASE, own).join();
        }

        private void enter() {
            witness.enter(role() + " entered (" + timeline.now() + ")");
        }

        private String role() {
            return this == subject ? "the subject" : "the rival";
        }

        void release() throws InterruptedException {
            witness.leave();
            Moment called = Moment.now();
            long outcome = call(Operation.RELEASE).orElse(1);
            if (outcome < 0) blame(Harm.UNKNOWN_RELEASE, "no reply");
            if (outcome == 0) blame(Harm.LOST_LEASE, "reported by the release, called " + called.age());
        }

        /** A step without which the scenario has no verdict. */
        long require(Operation operation) throws Exception {
            return submit(operation, name).get();
        }

        /** The result, or empty if the call fails or is overdue. */
        OptionalLong call(Operation operation) throws InterruptedException {
            Moment called = Moment.now();
            CompletableFuture<Long> result = submit(operation, name);
            while (true) {
                try {
                    return OptionalLong.of(result.get(RETRY_MILLIS, MILLISECONDS));
                } catch (ExecutionException e) {
                    String failure = Scenario.label(operation) + ": " + e.getCause();
                    Harm harm = classify(operation, failure);
                    if (harm == Harm.UNKNOWN_INCREMENT) tally.unknown();
                    blame(harm, failure);
                    return OptionalLong.empty();
                } catch (TimeoutException e) {
                    if (!isOverdue(called)) continue;
                    if (operation == Operation.ACQUIRE) return awaitOverdueAcquisition(result);
                    if (operation == Operation.INCREMENT) tally.unknown();
                    blame(Harm.FAILED_CALL, Scenario.label(operation) + " does not return");
                    return OptionalLong.empty();
                }
            }
        }

        /** A long wait is always a harm, but the lock is blocked only if nobody else has used it meanwhile. */
        private OptionalLong awaitOverdueAcquisition(CompletableFuture<Long> result) throws InterruptedException {
            while (!result.isDone()) {
                if (witness.isUnusedFor(LIMIT)) {
                    witness.record(Harm.BLOCKED_LOCK, role() + "'s acquire does not return");
                    return OptionalLong.empty();
                }
                MILLISECONDS.sleep(WORK_MILLIS);
            }
            witness.record(Harm.FAILED_CALL, role() + "'s acquire was overdue (" + timeline.now() + ")");
            return result.isCompletedExceptionally() ? OptionalLong.empty() : OptionalLong.of(result.join());
        }

        private CompletableFuture<Long> submit(Operation operation, String target) {
            return application.submit(new Call(
                    group,
                    connection,
                    operation,
                    this == subject
                            ? scenario.primitive()
                            : scenario.primitive().ofRival(),
                    target,
                    scenario.event().replicas()));
        }

        private void blame(Harm harm, String detail) {
            if (this == subject) witness.record(harm, detail + " (" + timeline.now() + ")");
        }
    }
}
