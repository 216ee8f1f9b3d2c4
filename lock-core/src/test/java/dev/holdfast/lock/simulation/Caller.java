package dev.holdfast.lock.simulation;

import dev.holdfast.lock.Durability;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.engine.Pipelining;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** A caller that pauses, acquires, holds, releases, and sometimes gives up. */
final class Caller implements Actor {

    private final Simulation simulation;
    private final SimulatedProcess process;
    private final Random random;
    private final String id;
    private SimulatedRequest request;

    Caller(Simulation simulation, SimulatedProcess process, int number) {
        this.simulation = simulation;
        this.process = process;
        this.random = simulation.random;
        this.id = process.id + "/" + number;
    }

    @Override
    public void begin() {
        think();
    }

    private void think() {
        if (simulation.isOver()) return;
        if (simulation.features.equalOptions() && random.nextInt(4) > 0) {
            process.after(random.nextDouble(), this::ask);
            return;
        }
        double longest = simulation.faults.lease() / 4.0;
        double untilBurst = longest - simulation.time.elapsedNanos() / 1e6 % longest;
        process.after(simulation.bursts ? untilBurst + random.nextDouble() : random.nextDouble() * longest, this::ask);
    }

    private void ask() {
        if (simulation.isOver()) return;
        LockOperation operation = operation();
        int verb = random.nextInt(10);
        SimulatedRequest asked = simulation.checker.asks(process, id, operation, verb > 1);
        asked.untimed = verb > 3;
        request = asked;
        CompletableFuture<Lease> stage = switch (verb) {
            case 0, 1 -> operation.attempt();
            case 2, 3 -> operation.attempt(Duration.ofMillis(1 + random.nextInt(simulation.faults.lease() * 2)));
            default -> operation.acquire();
        };
        stage.whenComplete((lease, failure) -> settled(operation, asked, lease, failure));
        if (simulation.bursts && Pipelining.isActive(process.locks))
            simulation.eventCounts.count(Event.PARALLEL_ATTEMPT);
        if (simulation.mixed && Pipelining.isMixed(process.locks)) simulation.eventCounts.count(Event.MIXED_ATTEMPTS);
        if (verb > 3 && random.nextDouble() < simulation.faults.givingUp())
            process.after(random.nextDouble() * simulation.faults.lease() * 2, () -> giveUp(asked, stage));
        // A revocation at a random time would hardly ever meet a grant whose reply is in flight.
        if (simulation.features.revocations() && random.nextInt(100) == 0)
            simulation.after(
                    random.nextDouble() * 5,
                    () -> simulation.revocations.revoke(operation.target.names().get(0)));
        asked.cancel = () -> giveUp(asked, stage);
    }

    private LockOperation operation() {
        int which = random.nextInt(simulation.names());
        String name = simulation.name(which);
        return switch (simulation.scenario) {
            case RETENTION -> LockOperation.to(process.locks.lock(name, retained()));
            case LOCK, QUORUM -> LockOperation.to(process.locks.lock(name, options()));
            case PLAIN -> LockOperation.to(process.locks.plainLock(name).withOptions(options()));
            case SEVERAL -> random.nextInt(3) == 0 ? LockOperation.to(process.locks.lock(name, options())) : several();
            case SEMAPHORE -> {
                int size = simulation.size(which);
                int permits = isLarge()
                        ? 1 + random.nextInt(size)
                        : simulation.mixed ? 1 + random.nextInt(Math.min(size, 4)) : 1;
                yield LockOperation.to(process.locks.semaphore(name, size).withOptions(options()), permits);
            }
            case READ_WRITE ->
                LockOperation.to(process.locks.readWriteLock(name).withOptions(options()), isLarge());
            case ELECTION -> throw new AssertionError("nobody calls in an election");
        };
    }

    private boolean isLarge() {
        return random.nextInt(simulation.bursts ? 30 : 3) == 0;
    }

    /** A multi-lock of two or more names, in any order. */
    private LockOperation several() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < simulation.names(); i++) names.add(simulation.name(i));
        Collections.shuffle(names, random);
        int some = 2 + random.nextInt(names.size() - 1);
        return LockOperation.to(process.locks.all(names.subList(0, some)).withOptions(options()));
    }

    private LeaseOptions options() {
        int lease = simulation.faults.lease();
        if (simulation.bursts && random.nextInt(simulation.mixed ? 2 : 10) > 0) {
            LeaseOptions usual = LeaseOptions.defaults().withDuration(Duration.ofMillis(lease));
            // Readers with the default options share one request.
            return simulation.scenario == Scenario.READ_WRITE ? usual.withRenewal(LeaseOptions.Renewal.MANUAL) : usual;
        }
        LeaseOptions options =
                LeaseOptions.defaults().withDuration(Duration.ofMillis(random.nextInt(4) == 0 ? lease * 2L : lease));
        if (random.nextInt(4) == 0) options = options.withRenewal(LeaseOptions.Renewal.MANUAL);
        if (random.nextInt(10) == 0) options = options.withMaximumHold(Duration.ofMillis(lease / 2));
        if (simulation.features.durability() && random.nextInt(3) > 0)
            options = options.withDurability(Durability.replicas(1, Duration.ofMillis(lease / 10)));
        if (simulation.features.minimumHolds() && options.maximumHold().isEmpty() && random.nextInt(10) == 0)
            options = options.withMinimumHold(Duration.ofMillis(1 + random.nextInt(lease * 3 / 2)));
        return options;
    }

    private LeaseOptions retained() {
        // Only a caller with equal options takes a retained lease over.
        Duration lease = Duration.ofMillis(simulation.faults.lease());
        if (simulation.features.equalOptions() && random.nextInt(10) > 0)
            return LeaseOptions.defaults().withDuration(lease).withRetention(lease.multipliedBy(2));
        LeaseOptions options = options();
        if (random.nextInt(8) == 0 || !options.minimumHold().isZero()) return options;
        return options.withRetention(Duration.ofMillis(1 + random.nextInt(simulation.faults.lease() * 2)));
    }

    private void giveUp(SimulatedRequest asked, CompletableFuture<Lease> stage) {
        if (stage.isDone()) return;
        simulation.eventCounts.count(Event.GIVING_UP);
        simulation.checker.gone(asked);
        simulation.log(process, id, " gives up");
        stage.cancel(true);
    }

    private void settled(LockOperation operation, SimulatedRequest asked, Lease lease, Throwable failure) {
        if (lease != null) {
            simulation.checker.enters(asked, lease);
            hold(operation, asked);
            return;
        }
        simulation.checker.refused(asked, failure);
        if (asked == request) think();
    }

    private void hold(LockOperation operation, SimulatedRequest held) {
        if (random.nextInt(4) == 0) process.after(work(), () -> renew(held.lease));
        boolean turns = operation.canTurn() && random.nextInt(3) == 0;
        process.after(turns ? workBeforeTurning(held) : work(), () -> {
            if (turns) turn(operation, held);
            else release(held);
        });
        held.cancel = () -> release(held);
    }

    /** How long to hold: mostly much shorter than the lease, often almost nothing, sometimes longer. */
    private double work() {
        double lease = simulation.faults.lease();
        return switch (random.nextInt(12)) {
            case 0 -> random.nextDouble() * lease * 2;
            case 1, 2, 3, 4, 5 -> random.nextDouble();
            default -> random.nextDouble() * lease / 20;
        };
    }

    /** Sometimes so long that the store receives the conversion only when the lease is over. */
    private double workBeforeTurning(SimulatedRequest held) {
        if (random.nextInt(4) > 0) return work();
        double remaining = held.lease.remaining().toNanos() / 1e6;
        return Math.max(0, remaining - random.nextDouble() * 5);
    }

    private void renew(Lease lease) {
        (random.nextBoolean()
                        ? lease.renewAsync()
                        : lease.ensureRemainingAsync(Duration.ofMillis(simulation.faults.lease() / 2)))
                .exceptionally(failure -> null);
    }

    private void release(SimulatedRequest held) {
        if (held.released) return;
        boolean was = held.lease.isHeld();
        simulation.checker.releases(held);
        held.lease.releaseAsync().thenAccept(outcome -> simulation.checker.released(held, was, outcome));
        think();
    }

    // ---- to the other side of a read/write lock

    private void turn(LockOperation operation, SimulatedRequest held) {
        if (held.released) return;
        simulation.checker.turns(held);
        operation.turn(held).whenComplete((other, failure) -> turned(operation, held, other, failure));
        // Releases the hold during its conversion, which the product must survive.
        if (random.nextInt(10) == 0) process.after(random.nextDouble() * 10, () -> release(held));
    }

    private void turned(LockOperation operation, SimulatedRequest held, Lease other, Throwable failure) {
        if (other != null) {
            SimulatedRequest next = simulation.checker.turned(held, other);
            if (request == held) request = next;
            hold(operation, next);
        } else if (simulation.checker.keeps(held, failure)) {
            process.after(work(), () -> release(held));
        } else if (request == held && !held.released) {
            think();
        }
    }

    /** Ends whatever it does. */
    @Override
    public void stop() {
        if (request != null && request.cancel != null) process.deliver(request.cancel);
    }

    static boolean isExpected(Throwable failure) {
        return failure instanceof HoldfastException;
    }
}
