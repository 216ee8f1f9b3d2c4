package dev.holdfast.cli;

import dev.holdfast.cli.run.HeldRun;
import dev.holdfast.cli.run.Limits;
import dev.holdfast.cli.run.LockRequest;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.redis.RedisLeaseStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast run}. */
@Command(
        name = "run",
        header = "Run a command while holding a lock.",
        customSynopsis = {"holdfast run [OPTIONS] NAME -- COMMAND [ARGUMENT...]", "holdfast run [OPTIONS] NAME -c TEXT"
        },
        description = {
            "%nWaits for the lock, runs the command, and releases the lock when the command has ended. Applications that"
                    + " use the lock of the same name wait as well.",
            "%nThe command gets the name in HOLDFAST_LOCK, and the fencing token in HOLDFAST_TOKEN.%n"
        },
        footer = {
            "%nExit codes: that of the command; 128 and the signal's number after a signal; 75 if somebody else holds the"
                    + " lock; 69 if Redis is out of reach; 74 if the lock was lost while the command ran; 64 for wrong"
                    + " usage; 126 and 127 if the command cannot be executed or found."
        })
final class RunCommand implements Callable<Integer> {

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "-n", description = "Do not wait: exit with 75 if somebody else holds the lock.")
    private boolean noWait;

    @Option(
            names = "-w",
            paramLabel = "TIME",
            description = "Wait no longer than this, such as 500ms, 30s or 5m. Without -n and -w the wait has no end.")
    private @Nullable Duration wait;

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long the lock stays taken after this host has crashed. Default: ${DEFAULT-VALUE}. It is"
                    + " renewed while the command runs.")
    private Duration lease = Duration.ofSeconds(30);

    @Option(names = "--max", paramLabel = "TIME", description = "End the command if it runs for longer.")
    private @Nullable Duration max;

    @Option(
            names = "--at-least",
            paramLabel = "TIME",
            description = "Keep the lock for this time at least. For a cron job on several hosts, whose clocks differ:"
                    + " longer than the difference, shorter than the interval.")
    private @Nullable Duration atLeast;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            description = "The time from TERM to KILL. Default: 5s when holdfast ends the command; no limit after a"
                    + " signal that it only passes on.")
    private @Nullable Duration grace;

    @ArgGroup
    private Sort sort = new Sort();

    /** What the name stands for; a lock unless one of these is set. */
    static final class Sort {

        @Option(
                names = "--permits",
                paramLabel = "N",
                description = "Let N commands run at a time: take a permit of the semaphore of this size.")
        private @Nullable Integer permits;

        @Option(names = "--shared", description = "Take the read lock of this name, which many can hold at a time.")
        private boolean shared;

        @Option(
                names = "--exclusive",
                description = "Take the write lock of this name, which excludes --shared. A lock without these two"
                        + " options is another one.")
        private boolean exclusive;
    }

    @Option(
            names = "-E",
            paramLabel = "CODE",
            defaultValue = "" + ExitCode.BUSY,
            description = "The exit code if somebody else holds the lock. Default: ${DEFAULT-VALUE}.")
    private int busyCode = ExitCode.BUSY;

    @Option(names = "--yield", description = "End the command when somebody asks for the lock by \"holdfast release\".")
    private boolean yield;

    @Option(
            names = "-c",
            paramLabel = "TEXT",
            description = "Run this text in a shell. Arguments after -- are its $1, $2, ...")
    private @Nullable String shellText;

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "The command and its arguments, after --.")
    private List<String> command = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        List<String> arguments = spec == null
                ? List.of()
                : spec.root().commandLine().getParseResult().originalArgs();
        if (!command.isEmpty() && !arguments.contains("--"))
            throw Failure.usage("write -- before the command: holdfast run " + name + " -- " + command.get(0) + " ...");
        if (sort.permits != null && sort.permits < 1) throw Failure.usage("--permits must be at least 1");
        if (max != null && max.isZero()) throw Failure.usage("--max must be longer than zero");
        int permits = sort.permits == null ? 0 : sort.permits;
        return new HeldRun(
                        () -> RedisLeaseStore.owning(server.connect()),
                        new LockRequest(name, permits, sort.shared, sort.exclusive, options(), waiting()),
                        words(),
                        arguments,
                        new Limits(max, grace, yield))
                .run(busyCode);
    }

    private LeaseOptions options() {
        LeaseOptions options;
        try {
            options = LeaseOptions.defaults().withDuration(lease);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--lease: " + e.getMessage(), e);
        }
        return atLeast == null ? options : options.withMinimumHold(atLeast);
    }

    /** Zero for no wait, null for one without an end. */
    private @Nullable Duration waiting() {
        if (noWait && wait != null) throw Failure.usage("-n and -w exclude each other");
        return noWait ? Duration.ZERO : wait;
    }

    private List<String> words() {
        if (shellText == null) {
            if (command.isEmpty()) throw Failure.usage("the command is missing: holdfast run " + name + " -- COMMAND");
            return command;
        }
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", shellText, "sh"));
        words.addAll(command);
        return words;
    }
}
