package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Page;
import dev.holdfast.examples.common.Page.Answer;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.ledger.LedgerClient;
import dev.holdfast.examples.demo.run.Crew.Member;
import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.examples.demo.worker.ToWorker.Cling;
import dev.holdfast.lock.spi.TimeSource;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Kills workers, stops them and lets them go on: as the run was told to, and as a visitor's buttons say. Only one fault at a time
 * is allowed, and by hand never one that would leave no worker to finish the orders.
 */
final class WorkerFaults implements Page.Buttons {

    private static final Pattern BUTTON = Pattern.compile("([1-9][0-9]{0,3})/(kill|pause|resume)");
    private static final int STEP = 20;
    private static final long MILLIS_TO_DIE = 5_000;

    /** A worker that always releases its locks before it stops is given up after this time. */
    private static final long NANOS_TO_CATCH = TimeUnit.SECONDS.toNanos(60);

    /** Something that is done to the workers or servers of the run. */
    interface Fault {
        /** Does it, waits for the consequences, and returns whether they were as expected. */
        Finding inflict() throws IOException, InterruptedException, SQLException;
    }

    interface Condition {
        boolean holds() throws SQLException;
    }

    private interface Search {
        Optional<Holding> look() throws SQLException;
    }

    /** A live worker cannot be stopped, as on a system without a {@code kill} program. */
    private static final class CannotSignalException extends IOException {

        private static final long serialVersionUID = 1L;

        CannotSignalException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** Held while a fault is caused. */
    private final ReentrantLock faultLock = new ReentrantLock();

    private final TimeSource time = TimeSource.system();
    private final RunState runState;
    private final Crew crew;
    private final LedgerClient ledger;
    private final long leaseMillis;
    private final List<String> byHand = new ArrayList<>();
    private volatile boolean open;

    WorkerFaults(RunState runState, Crew crew, LedgerClient ledger, long leaseMillis) {
        this.runState = runState;
        this.crew = crew;
        this.ledger = ledger;
        this.leaseMillis = leaseMillis;
    }

    /** Causes this fault, and no other one meanwhile. */
    Finding inflict(Fault fault) throws InterruptedException {
        faultLock.lockInterruptibly();
        try {
            return fault.inflict();
        } catch (CannotSignalException failure) {
            return Finding.notInjected("fault", String.valueOf(failure.getMessage()));
        } catch (IOException | SQLException | RuntimeException failure) {
            return new Finding("fault", false, failure.toString());
        } finally {
            faultLock.unlock();
        }
    }

    /** Kills a worker by SIGKILL while it holds a lock. */
    Finding kill() throws IOException, InterruptedException, SQLException {
        String name = "lock holder killed";
        if (runState.running() < 2) return leftOut(name);
        Member victim = runningOnes().get(0);
        Optional<Holding> hold = caught(victim, () -> holds(victim).stream().findFirst());
        if (hold.isEmpty()) return Finding.notInjected(name, victim + " was not caught holding a lock");
        String locks = Text.count(holds(victim).size(), "lock");
        press(victim, "kill", hold, "");
        String text =
                victim + " held " + locks + ", including account " + hold.get().account();
        return new Finding(name, !victim.jvm().isAlive(), text);
    }

    /** Stops the worker while it has such a hold. What it reported just before it was stopped may be that it has left. */
    private Optional<Holding> caught(Member victim, Search hold)
            throws IOException, InterruptedException, SQLException {
        // Holds take a millisecond, and the orders may run out before one is caught.
        victim.jvm().send(new Cling(true));
        long begun = time.nanos();
        while (time.nanos() - begun < NANOS_TO_CATCH
                && awaits(victim, () -> hold.look().isPresent())) {
            try {
                victim.jvm().stop();
            } catch (IOException e) {
                victim.jvm().send(new Cling(false));
                throw new CannotSignalException(e);
            }
            Optional<Holding> caught = hold.look();
            if (caught.isPresent()) return caught;
            victim.jvm().resume();
        }
        victim.jvm().send(new Cling(false));
        return Optional.empty();
    }

    /**
     * Stops a worker past its lease, just before it writes, and continues it after another worker has written to the same
     * account. Its late write must be refused, and the loss of its lease must be reported.
     */
    Finding pause() throws IOException, InterruptedException, SQLException {
        String name = "stale write rejected";
        if (runState.running() < 2) return leftOut(name);
        List<Member> running = runningOnes();
        Member victim = running.get(running.size() - 1);
        Optional<Holding> caught = caught(victim, () -> wanted(victim));
        if (caught.isEmpty()) return Finding.notInjected(name, victim + " never held a contended lock");
        Holding held = caught.get();
        press(victim, "pause", caught, "");
        boolean overtaken = awaits(victim, () -> isOvertaken(held));
        resume(victim, "");
        boolean shown = overtaken
                && awaits(victim, () -> totals(victim).refused() > 0)
                && awaits(victim, () -> totals(victim).losses() > 0);
        LiveState.Totals totals = totals(victim);
        String text = "%s resumed with token %d for account %s: %s rejected, %s reported"
                .formatted(
                        victim,
                        held.token(),
                        held.account(),
                        Text.count(totals.refused(), "write"),
                        Text.count(totals.losses(), "lost lease"));
        return new Finding(name, shown, text);
    }

    private static Finding leftOut(String name) {
        return Finding.notInjected(name, "all workers but one had been killed or paused manually");
    }

    private List<Member> runningOnes() {
        return crew.members().stream()
                .filter(worker -> runState.stateOf(worker.number()).equals("running"))
                .toList();
    }

    private boolean isOvertaken(Holding hold) throws SQLException {
        return ledger.lastToken(hold.account()) > hold.token();
    }

    /** What the worker holds and another one waits for. Its order has to be written yet. */
    private Optional<Holding> wanted(Member victim) throws SQLException {
        for (Holding hold : holds(victim)) {
            boolean wanted = runState.isWantedElsewhere(victim.number(), hold.account());
            if (wanted && !ledger.isKnown(hold.order())) return Optional.of(hold);
        }
        return Optional.empty();
    }

    private List<Holding> holds(Member worker) {
        return runState.of(worker.number(), one -> one.ended ? List.of() : List.copyOf(one.holds.values()));
    }

    private LiveState.Totals totals(Member worker) {
        return runState.of(worker.number(), one -> one.tally.totals());
    }

    /** Whether the condition held before the worker ended or the time ran out. It may no longer hold. */
    boolean awaits(Member victim, Condition condition) throws InterruptedException, SQLException {
        long steps = (TimeUnit.SECONDS.toMillis(10) + 3 * leaseMillis) / STEP;
        for (long i = 0; !condition.holds(); i++) {
            if (i >= steps || victim.jvm().waitFor(STEP)) return false;
        }
        return true;
    }

    private String resume(Member worker, String why) throws IOException, InterruptedException {
        String text = worker + " resumed" + why;
        runState.mark(worker.number(), "running", "resume", text, null);
        worker.jvm().send(new Cling(false));
        worker.jvm().resume();
        return text;
    }

    /** Allows faults by hand: the workers have started. */
    void opens() {
        open = true;
    }

    /** @param button the number of a worker, and what to do: {@code 2/kill} */
    @Override
    public Answer press(String button) throws InterruptedException {
        Matcher named = BUTTON.matcher(button);
        if (!named.matches()) return new Answer(false, "no such button");
        if (!faultLock.tryLock()) return new Answer(false, "another fault is being injected; try again shortly");
        try {
            int number = Integer.parseInt(named.group(1));
            if (!open) return new Answer(false, "faults are possible only during the run");
            if (number > crew.members().size()) return new Answer(false, "there is no worker " + number);
            Member worker = crew.members().get(number - 1);
            Optional<String> objection = objection(worker, named.group(2));
            if (objection.isPresent()) return new Answer(false, worker + objection.get());
            if (named.group(2).equals("resume")) {
                byHand.add(resume(worker, " manually"));
            } else {
                worker.jvm().stop();
                byHand.add(press(worker, named.group(2), holds(worker).stream().findFirst(), " manually"));
            }
            return new Answer(true, byHand.get(byHand.size() - 1));
        } catch (IOException dead) {
            return new Answer(false, "failed: " + dead.getMessage());
        } finally {
            faultLock.unlock();
        }
    }

    private Optional<String> objection(Member worker, String verb) {
        String state = runState.stateOf(worker.number());
        boolean paused = state.equals("paused");
        if (!worker.jvm().isAlive() || (!paused && !state.equals("running"))) {
            return Optional.of(" is not running, but " + state);
        }
        boolean last = crew.members().stream()
                .noneMatch(other ->
                        other.number() != worker.number() && other.jvm().isAlive());
        return switch (verb) {
            case "kill" -> last ? Optional.of(" is the last worker and has to finish the orders") : Optional.empty();
            case "pause" -> paused ? Optional.of(" is already paused") : Optional.empty();
            default -> paused ? Optional.empty() : Optional.of(" is not paused");
        };
    }

    /** Does it to the stopped worker, and tells what it held. */
    private String press(Member worker, String verb, Optional<Holding> hold, String by) throws InterruptedException {
        boolean kills = verb.equals("kill");
        String held = hold.map(one -> "while its thread %d held account %s, token %d"
                        .formatted(one.thread(), one.account(), one.token()))
                .orElse("while it held no lock");
        String done = kills ? " (pid " + worker.jvm().pid() + ") killed" : " paused";
        String text = worker + done + by + ' ' + held;
        String account = hold.map(Holding::account).orElse(null);
        runState.mark(worker.number(), kills ? "killed" : "paused", verb, text, account);
        if (kills) {
            worker.jvm().kill();
            worker.jvm().waitFor(MILLIS_TO_DIE);
        }
        return text;
    }

    /** Allows no more faults by hand. Paused workers continue, to finish their orders. */
    void closes() throws InterruptedException {
        open = false;
        faultLock.lockInterruptibly();
        try {
            for (Member worker : crew.members()) {
                if (worker.jvm().isAlive() && runState.stateOf(worker.number()).equals("paused")) {
                    byHand.add(resume(worker, " at the end of the run"));
                }
            }
        } catch (IOException ended) {
            // The crew reports how, or that it goes on standing still.
        } finally {
            faultLock.unlock();
        }
    }

    /** The faults by hand, for the final report; empty if there were none. */
    Optional<Finding> byHand() {
        if (byHand.isEmpty()) return Optional.empty();
        String text = Text.count(byHand.size(), "intervention") + "; the other checks are not relaxed";
        return Optional.of(new Finding("manual faults", true, text, byHand));
    }
}
