package dev.holdfast.cli.run;

import dev.holdfast.cli.ExitCode;
import dev.holdfast.cli.text.Console;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.TimeSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One {@code holdfast run}: acquires, runs the command, releases. */
public final class HeldRun {

    /** How long a signal waits for the place in the queue to be given up. */
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

    private final Supplier<LeaseStore> connect;
    private final @Nullable Duration gracePeriod;
    private final LockRequest request;
    private final List<String> words;
    private final List<String> arguments;
    private final Limits limits;
    private final AtomicReference<Signals.@Nullable Received> signal = new AtomicReference<>();

    /**
     * Prepares a run.
     *
     * @param gracePeriod null for the library's default
     * @param words the command and its arguments
     * @param arguments all arguments of this process
     */
    public HeldRun(
            Supplier<LeaseStore> connect,
            @Nullable Duration gracePeriod,
            LockRequest request,
            List<String> words,
            List<String> arguments,
            Limits limits) {
        this.connect = connect;
        this.gracePeriod = gracePeriod;
        this.request = request;
        this.words = words;
        this.arguments = arguments;
        this.limits = limits;
    }

    /** Returns the exit code. If a signal to this process has ended the wait or the command, this process dies of it instead. */
    public int run(int busyCode) {
        int exitCode = runWithSignals(busyCode);
        Signals.Received received = signal.get();
        if (received != null && exitCode == ExitCode.ofSignal(received.number())) {
            AsyncLog.flush();
            Signals.dieOf(received);
        }
        return exitCode;
    }

    private int runWithSignals(int busyCode) {
        Thread main = Thread.currentThread();
        try (ProtectedCommand command = new ProtectedCommand(arguments)) {
            Runnable noMoreSignals = Signals.handle(received -> {
                signal.set(received);
                if (command.pass(received)) return;
                main.interrupt();
                // Nothing runs yet. Whatever Redis still owes an answer for ends by itself.
                TimeSource.system().schedule(LAST_ANSWERS.toNanos(), () -> Signals.dieOf(received));
            });
            try {
                return run(command, busyCode);
            } finally {
                // The JVM waits for threads that read, with nothing to read, for a third of a second before it ends.
                noMoreSignals.run();
            }
        } catch (InterruptedException e) {
            return ofSignal();
        }
    }

    private int run(ProtectedCommand command, int busyCode) throws InterruptedException {
        try (LeaseStore store = connect.get();
                Locks locks = client(store)) {
            Duration duration = request.options().duration();
            Optional<? extends Lease> lease =
                    request.acquire(locks, limits.reserve(duration).plus(duration.dividedBy(3)));
            return lease.isEmpty() ? busyCode : runHolding(lease.get(), command);
        }
    }

    private Locks client(LeaseStore store) {
        Locks.Builder builder = Locks.builder(store)
                // LockRequest reports an outage or a grace period after this time, and goes on waiting.
                .patience(Duration.ofSeconds(2))
                .application(String.valueOf(Path.of(words.get(0)).getFileName()));
        if (gracePeriod != null) builder.gracePeriod(gracePeriod);
        return builder.build();
    }

    private int ofSignal() {
        Signals.Received received = signal.get();
        return received == null ? ExitCode.FAULT : ExitCode.ofSignal(received.number());
    }

    private int runHolding(Lease lease, ProtectedCommand command) throws InterruptedException {
        Supervisor supervisor = new Supervisor(request, lease, command, words.get(0), limits);
        try {
            if (!supervisor.start(words, environment(lease))) return ofSignal();
        } catch (RuntimeException e) {
            lease.release();
            throw e;
        }
        OptionalInt exitCode = supervisor.awaitEnd();
        ReleaseOutcome outcome = lease.release();
        if (exitCode.isEmpty()) return ExitCode.LOST;
        if (outcome == ReleaseOutcome.EXPIRED || outcome == ReleaseOutcome.LOST) {
            Console.message("the lock " + request.name() + " was lost before " + words.get(0) + " exited");
            return ExitCode.LOST;
        }
        return exitCode.getAsInt();
    }

    private Map<String, String> environment(Lease lease) {
        Map<String, String> environment = new HashMap<>();
        environment.put("HOLDFAST_LOCK", request.name());
        if (lease instanceof LockLease lock) environment.put("HOLDFAST_TOKEN", Long.toString(lock.fencingToken()));
        return environment;
    }
}
