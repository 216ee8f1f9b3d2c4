package dev.holdfast.cli.run;

import dev.holdfast.cli.run.CommandStarter.Child;
import dev.holdfast.cli.run.Signals.Received;
import dev.holdfast.lock.spi.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The command that runs while the lock is held, with all processes that it starts.
 *
 * <p>A signal and the start exclude each other: either the signal comes first and the command never starts, or the
 * command gets it.
 */
final class ProtectedCommand implements AutoCloseable {

    /** systemd signals the main process first, and then the others. */
    private static final long OTHERS_GET_IT_WITHIN = Duration.ofMillis(200).toNanos();

    /** How long after a signal its handler may run, in the unit of {@link ProcessEntry#now()}: one second. */
    private static final long HANDLER_DELAY = 100;

    private final Guardian guardian = Guardian.start();
    private final CommandStarter starter;
    private final ProcessFamily family;
    private final SignalWitness inGroup;
    private final SignalWitness outsideGroup;
    private final ReentrantLock lock = new ReentrantLock();

    private volatile @Nullable Child child;
    private volatile boolean signalled;
    private boolean cancelled;
    private Duration grace = Duration.ZERO;

    /** An INT or QUIT that the background jobs of a shell have ignored. */
    private @Nullable Received interrupt;

    /** Prepares a command. Takes all arguments of this process. */
    ProtectedCommand(List<String> arguments) {
        starter = ForkedCommand.find(arguments).orElseGet(SpawnedCommand::new);
        family = starter.family();
        List<String> witness = List.of("/bin/sh", "-c", SignalWitness.SCRIPT);
        try {
            inGroup = new SignalWitness(witness);
            outsideGroup = new SignalWitness(Guardian.inNewSession(witness));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start /bin/sh", e);
        }
    }

    /** From now on the command gets TERM when this process is killed, and KILL after this grace period. */
    void guard(Duration grace) {
        locked(() -> {
            this.grace = grace;
            guardian.watch(family.description(), grace);
        });
    }

    /** As {@link Guardian#endAfter}. */
    void endAfter(Duration time, Duration grace) {
        locked(() -> guardian.endAfter(time, grace));
    }

    /**
     * Starts the command.
     *
     * @return false if a signal came first
     * @throws dev.holdfast.cli.Failure if it cannot be executed
     */
    boolean start(List<String> words, Map<String, String> variables) {
        Map<String, String> marked = new HashMap<>(variables);
        marked.put(ProcessFamily.VARIABLE, family.marks());
        return computeLocked(() -> {
            if (cancelled) return false;
            Child started = starter.start(words, marked);
            child = started;
            family.add(started.pid());
            guardian.watch(family.description() + " " + started.pid(), grace);
            return true;
        });
    }

    /**
     * Passes a signal on to those who have not received it from its sender.
     *
     * @return false if the command has not been started, and so never will be
     */
    boolean pass(Received signal) {
        long received = TimeSource.system().nanos();
        long sent = ProcessEntry.now() - HANDLER_DELAY;
        Child started = computeLocked(() -> {
            cancelled = true;
            if (signal.terminates()) signalled = true;
            if (signal.terminates() && !signal.name().equals("TERM")) interrupt = signal;
            return child;
        });
        if (started == null) return false;
        boolean group = awaitWitness(inGroup, signal, received);
        if (group && awaitWitness(outsideGroup, signal, received)) return true;
        locked(() -> guardian.signal(
                signal.name(),
                (group ? family.outsideGroup(sent) : family.scan())
                        .stream()
                                .filter(member -> signal.terminates() || member.pid() == started.pid())
                                .toList()));
        return true;
    }

    private static boolean awaitWitness(SignalWitness witness, Received signal, long received) {
        try {
            while (true) {
                boolean last = TimeSource.system().nanos() - received > OTHERS_GET_IT_WITHIN;
                if (witness.hasSeen(signal.name(), received)) return true;
                if (last) return false;
                Thread.sleep(20);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Whether this process has received a signal that asks the command to end. */
    boolean wasSignalled() {
        return signalled;
    }

    /** Sends TERM to all processes. */
    void terminate() {
        locked(() -> guardian.signal("TERM", family.scan()));
    }

    /** Sends KILL to all processes, and returns them. */
    List<ProcessEntry> kill() {
        List<ProcessEntry> members = computeLocked(family::scan);
        members.forEach(member -> ProcessHandle.of(member.pid()).ifPresent(ProcessHandle::destroyForcibly));
        return members;
    }

    /** Returns whether the command itself has exited within this time. */
    boolean awaitExit(Duration longest) throws InterruptedException {
        try {
            Objects.requireNonNull(child).exit().get(longest.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    int exitCode() {
        return Objects.requireNonNull(child).exit().join();
    }

    /** Returns the processes that have outlived the command. Those that ignore its INT or QUIT get TERM. */
    List<ProcessEntry> survivors() {
        return computeLocked(() -> {
            List<ProcessEntry> members = family.scan();
            Received ignored = interrupt;
            interrupt = null;
            if (ignored != null)
                guardian.signal(
                        "TERM",
                        members.stream()
                                .filter(member -> member.ignores(ignored.number()))
                                .toList());
            return members;
        });
    }

    /** As {@link ProcessFamily#keepsLock}. */
    boolean keepsLock(ProcessEntry survivor) {
        return family.keepsLock(survivor);
    }

    /** Ends the helper processes, and waits for that: a run around this one would take them for survivors. */
    @Override
    public void close() {
        inGroup.close();
        outsideGroup.close();
        locked(guardian::dismiss);
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private <T extends @Nullable Object> T computeLocked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
