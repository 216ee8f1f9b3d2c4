package dev.holdfast.lock.simulation;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.election.ElectionAccess;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.election.LeaderListener;
import dev.holdfast.lock.election.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A candidate: joins an election, leads for a while with or without a task, resigns, and joins again, sometimes with
 * another election object.
 */
final class Campaigner implements Actor, LeaderListener {

    /** Thrown by a task. */
    static final class TaskFailure extends Exception {
        private static final long serialVersionUID = 1L;
    }

    static final long NONE = -1;

    final SimulatedProcess process;
    final String name;
    final String id;
    private final Simulation simulation;
    private final Random random;
    private LeaderElection election;
    private int campaigns;

    /** Whether it is a candidate at the moment. */
    boolean joined;

    long since;

    /** The epoch in which it was notified of leading; {@link #NONE} if it does not lead. */
    long epoch = NONE;

    /** Number of tasks of its present election that have not returned. */
    AtomicInteger tasks;

    /** Whether its leadership ends by itself, because of a maximum hold. */
    boolean limited;

    long notLeadingSince = NONE;

    Campaigner(Simulation simulation, SimulatedProcess process, int number) {
        this.simulation = simulation;
        this.process = process;
        this.random = simulation.random;
        this.id = process.id + "/" + number;
        this.name = simulation.name(random.nextInt(simulation.names()));
        this.election = stand();
    }

    private LeaderElection stand() {
        int lease = simulation.faults.lease();
        tasks = new AtomicInteger();
        LeaseOptions options =
                LeaseOptions.defaults().withDuration(Duration.ofMillis(random.nextInt(4) == 0 ? lease * 2L : lease));
        limited = random.nextInt(6) == 0;
        if (limited) options = options.withMaximumHold(Duration.ofMillis(lease / 2));
        return ElectionAccess.withSeed(LeaderElection.builder(process.locks.lock(name, options)), random.nextLong())
                .time(process.clock)
                .callbacks(simulation::callback)
                .grace(Duration.ofMillis(1 + random.nextInt(lease)))
                .listener(this)
                .build();
    }

    /** Whether it can believe that it leads. */
    boolean believes() {
        return !process.isDead() && !process.isAsleep() && election.isLeader();
    }

    @Override
    public void begin() {
        if (!simulation.isOver()) process.after(random.nextDouble() * simulation.faults.lease() / 4, this::join);
    }

    private void join() {
        if (simulation.isOver() || joined) return;
        joined = true;
        since = simulation.time.elapsedNanos();
        simulation.elections.joins(this);
        if (random.nextInt(3) == 0) election.runWhileLeader(this::runLater, this::lead);
        else election.campaign();
        if (random.nextInt(4) > 0) leaveAfter(random.nextDouble() * simulation.faults.lease() * 4);
    }

    private void leaveAfter(double millis) {
        int campaign = campaigns;
        process.after(millis, () -> {
            // At the end of the run a candidate leaves only after it has led: otherwise it might never have led.
            boolean mayLeave = !simulation.isOver() || epoch != NONE;
            if (campaign == campaigns && mayLeave) leave();
        });
    }

    private void leave() {
        if (!joined) return;
        left();
        if (random.nextInt(4) > 0) {
            election.resignAsync();
            begin();
        } else {
            election.resignAsync().thenRun(() -> {
                election.close();
                election = stand();
                begin();
            });
        }
    }

    private void left() {
        joined = false;
        campaigns++;
        simulation.elections.leaves(this);
    }

    // ---- what it hears

    @Override
    public void onElected(long of) {
        simulation.elections.elected(this, of);
        if (simulation.isOver()) leaveAfter(1);
        else if (random.nextInt(3) > 0) leaveAfter(random.nextDouble() * simulation.faults.lease());
    }

    @Override
    public void onLost(long of, Optional<LossCause> cause) {
        simulation.elections.lost(this, of, cause);
    }

    @Override
    public void onFailure(Throwable failure, Duration pause) {
        simulation.elections.failed(this, failure, pause);
    }

    // ---- its task

    /** Starts the task at once, or so late that the leadership may be over. */
    private void runLater(Runnable task) {
        AtomicInteger running = tasks;
        running.incrementAndGet();
        boolean late = !simulation.isOver() && random.nextInt(3) == 0;
        process.after(late ? random.nextDouble() * simulation.faults.lease() * 2 : random.nextDouble(), () -> {
            if (epoch == NONE) simulation.eventCounts.count(Event.LATE_TASK);
            task.run();
            running.decrementAndGet();
        });
    }

    private void lead(Leadership leadership) throws TaskFailure {
        simulation.elections.works(this, leadership);
        if (simulation.isOver() || random.nextInt(4) == 0) {
            if (joined) left();
            election.resign();
            begin();
        } else if (random.nextInt(4) == 0) {
            throw new TaskFailure();
        }
    }

    // ---- its end

    @Override
    public void settle() {
        if (epoch != NONE) process.deliver(this::leave);
    }

    @Override
    public void stop() {
        process.deliver(() -> {
            if (joined) left();
            election.resignAsync().thenRun(() -> election.close());
        });
    }

    @Override
    public String toString() {
        return id + " for " + name;
    }
}
