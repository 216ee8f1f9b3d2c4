package dev.holdfast.lock.exploration;

import dev.holdfast.lock.simulation.SimulatedServer;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * One run of the engine: a few clients and a server on the product's in-memory store, in virtual time and on one thread.
 * The schedule of its faults determines everything that happens.
 */
final class Run {

    static final String LOCK = "the lock";

    /** How long anything travels if nothing goes wrong. */
    static final Duration HOP = Duration.ofNanos(500_000);

    /** How long a server is away that has forgotten everything. */
    static final Duration RESTART = Duration.ofMillis(6);

    /** After this time, or more events, nobody may be busy any more. */
    private static final Duration LONGEST = Duration.ofMinutes(3);

    private static final int MOST_EVENTS = 50_000;

    final Setting setting;
    final Set<Rule> rules;
    final Chances chances;
    final VirtualTime time = new VirtualTime();
    final Story story;
    final SimulatedServer server;
    final Resource resource;
    final Guarantees guarantees;
    final List<Process> processes = new ArrayList<>();
    final List<Worker> workers = new ArrayList<>();

    Run(Setting setting, Set<Rule> rules, Schedule schedule, boolean told) {
        this.setting = setting;
        this.rules = rules;
        chances = new Chances(schedule);
        story = new Story(time, told);
        server = new SimulatedServer(time, setting != Setting.CLUSTER, this::miscounts);
        resource = new Resource(this);
        guarantees = new Guarantees(this);
        for (int i = 0; i < setting.clients; i++) begin(String.valueOf((char) ('A' + i)), Duration.ofMillis(i));
    }

    private void begin(String id, Duration delay) {
        Process process = new Process(this, id);
        processes.add(process);
        for (int i = 1; i <= setting.threads; i++) {
            Worker worker = new Worker(this, process, setting.threads == 1 ? id : id + i);
            workers.add(worker);
            after(delay, worker::acquire);
        }
    }

    /** Runs it until nothing happens any more, or a guarantee is broken. */
    boolean keepsTheGuarantees() {
        for (int events = 0; guarantees.areKept() && time.step(); events++) {
            guarantees.check();
            if (events > MOST_EVENTS || time.elapsedNanos() > LONGEST.toNanos())
                guarantees.broken("somebody is busy for ever");
        }
        if (guarantees.areKept()) guarantees.checkEnd();
        return guarantees.areKept();
    }

    void after(Duration delay, Runnable task) {
        time.schedule(delay.toNanos(), task);
    }

    // ---- the server

    private boolean miscounts() {
        Fault fault = chances.next(Fault.OF_ITS_COUNT);
        if (fault != Fault.NONE) story.tellFault("the server ", fault.text);
        return fault != Fault.NONE;
    }

    /** Gives the server a chance to fail. Returns whether it is away now. */
    boolean serverFails() {
        Fault fault = chances.next(Fault.OF_THE_SERVER);
        if (fault == Fault.NONE) return false;
        story.tellFault("the server ", fault.text);
        guarantees.serverHas(fault);
        switch (fault) {
            case CLOCK_FORWARD -> server.jump(fault.lasts());
            case CLOCK_BACK -> server.jump(fault.lasts().negated());
            case DISCONNECTS -> {}
            default -> server.loseEverything();
        }
        if (fault == Fault.FAILS_OVER || fault == Fault.DISCONNECTS)
            processes.forEach(process -> process.network.reconnect());
        return server.isDown();
    }

    /**
     * Whether the lock is free and nothing of it is kept.
     *
     * @param leases how many leases may have to end before that
     */
    boolean isFree(int leases) {
        for (int i = 0; i <= leases; i++) {
            OwnerId probe = new OwnerId("probe", i, Duration.ofSeconds(1));
            Reply reply = server.data()
                    .acquire(LOCK, probe, Duration.ofSeconds(1), false)
                    .toCompletableFuture()
                    .join();
            server.data().leave(LOCK, probe);
            if (reply instanceof Reply.Granted) return server.data().size() == 0;
            time.advance(Setting.LEASE);
        }
        return false;
    }
}
