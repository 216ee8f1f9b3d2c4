package dev.holdfast.bench;

import dev.holdfast.bench.report.Figures;
import dev.holdfast.bench.report.Overview;
import dev.holdfast.bench.report.Pages;
import dev.holdfast.bench.trial.Growth;
import dev.holdfast.bench.trial.RoundPlan;
import dev.holdfast.bench.trial.Work;
import dev.holdfast.bench.trial.Works;
import dev.holdfast.redis.connection.ServerUri;
import io.lettuce.core.RedisConnectionException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./demo bench}: compares Holdfast with other libraries. */
@Command(
        name = "./demo bench",
        mixinStandardHelpOptions = true,
        version = "Holdfast benchmarks 0.1.0",
        sortOptions = false,
        usageHelpAutoWidth = true,
        header = {"What Holdfast costs, beside bare Lettuce, Redisson, Spring Integration and ShedLock.", ""},
        descriptionHeading = "%n",
        description = {
            "All libraries take turns at the same work on one Redis, in several rounds. Ratios are taken round by round, and "
                    + "mean more than the figures of one machine. Nothing else should run meanwhile.",
            "",
            "On two cores a full run takes some hours, and --quick up to half an hour.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:everything was measured, whether it met its target or not",
            "1:something could not be measured",
            "2:there was no run: bad option, unknown work, Redis unreachable"
        },
        footer = {
            "",
            "Examples:",
            "  ./demo bench --quick",
            "  ./demo bench --quick --out docs/performance.md",
            "  ./demo bench --quick --only one-lock --only jvms-1-0ms",
            "  ./demo bench --render docs/performance/figures.json --out docs/performance.md",
            "  java -cp tools/benchmarks/target/holdfast-bench.jar org.openjdk.jmh.Main -h"
        })
public final class Bench implements Callable<Integer> {

    private static final Path PAGE = Path.of("docs", "performance.md");

    @Option(
            names = "--quick",
            description = "up to half an hour: short rounds, and only what the first page of the report shows")
    boolean quick;

    @Option(
            names = "--only",
            paramLabel = "NAME",
            description = "only works whose name begins like this; may be repeated (see --list)")
    List<String> only = new ArrayList<>();

    @Option(names = "--list", description = "only list the works")
    boolean list;

    @Option(names = "--redis", paramLabel = "URI", description = "use this server instead of starting one")
    @Nullable
    String redis;

    @Option(
            names = "--delay",
            split = ",",
            paramLabel = "MS",
            description = "round trips to add, in milliseconds (default: 0 with --only or --quick, else 0,0.5,2)")
    List<Double> delays = new ArrayList<>();

    @Option(names = "--rounds", paramLabel = "N", description = "counted rounds, 1 to 100 (default: 3 quick, 5 full)")
    @Nullable
    Integer rounds;

    @Option(names = "--millis", paramLabel = "N", description = "length of a round (default: 400 quick, 1000 full)")
    @Nullable
    Integer millis;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "start nothing more after this time, 1 to 600 (default: 28 with --quick, else no limit)")
    @Nullable
    Integer minutes;

    @Option(
            names = "--render",
            paramLabel = "FILE",
            description = "measure nothing: write the report again from the figures of an earlier run")
    @Nullable
    Path stored;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description =
                    "write the report there, in Markdown: FILE.md with an overview, FILE-details.md, and a directory FILE with "
                            + "plots and figures (default: docs/performance.md if everything is measured, no report with --quick or "
                            + "--only)")
    @Nullable
    Path page;

    @Option(
            names = "--profile",
            paramLabel = "DIR",
            description =
                    "record one more round of Holdfast with the JDK's flight recorder, and list the hottest methods")
    @Nullable
    Path profile;

    @Spec
    CommandSpec spec;

    private Bench() {}

    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT);
        // Log lines of the libraries; the report has everything that matters.
        Logger.getLogger("").setLevel(Level.OFF);
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Bench())
                .setParameterExceptionHandler((bad, args) -> refuse(bad.getCommandLine(), bad))
                .setExecutionExceptionHandler((failure, failed, parsed) -> {
                    if (failure instanceof RedisConnectionException || failure instanceof UncheckedIOException) {
                        return refuse(failed, failure);
                    }
                    failure.printStackTrace(failed.getErr());
                    return CommandLine.ExitCode.SOFTWARE;
                });
    }

    private static int refuse(CommandLine commandLine, Exception why) {
        commandLine.getErr().println("bench: " + why.getMessage() + " (see ./demo bench --help)");
        commandLine.getErr().flush();
        return CommandLine.ExitCode.USAGE;
    }

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        if (list) {
            names().forEach(out::println);
            return 0;
        }
        if (stored != null) {
            Pages.write(figures(stored), page == null ? PAGE : page);
            return 0;
        }
        RoundPlan plan = new RoundPlan(
                1,
                number("--rounds", rounds, quick ? 3 : 5, 1, 100),
                Duration.ofMillis(number("--millis", millis, quick ? 400 : 1_000, 10, 600_000)));
        // The last work may take some minutes more.
        int limit = number("--minutes", minutes, quick && only.isEmpty() ? 28 : 600, 1, 600);
        List<Work> works = works();
        List<Growth> curves = Growth.all().stream()
                .filter(curve -> isChosen(curve.id()))
                .map(curve -> quick ? curve.shorter() : curve)
                .toList();
        if (curves.isEmpty() && works.isEmpty()) {
            throw bad("no work is named " + String.join(" or ", only) + "; there are "
                    + String.join(", ", names().toList()));
        }
        Figures figures;
        try (Session session = new Session(server(), plan, Duration.ofMinutes(limit), profile, out)) {
            figures = session.run(works, curves, command());
        }
        if (page != null || !quick && only.isEmpty()) Pages.write(figures, page == null ? PAGE : page);
        return figures.failures().isEmpty() ? 0 : 1;
    }

    private Figures figures(Path file) {
        try {
            return Figures.read(file);
        } catch (IOException unreadable) {
            throw bad("cannot read the figures: " + unreadable.getMessage());
        }
    }

    /** The given server in the form that all contenders accept; null if none is given. */
    private @Nullable String server() {
        if (redis == null) return null;
        ServerUri given;
        try {
            given = ServerUri.parse(redis);
        } catch (IllegalArgumentException noAddress) {
            throw bad("--redis: " + noAddress.getMessage());
        }
        if (given.plainServer().isEmpty() && usedDelays().stream().anyMatch(delay -> delay > 0))
            throw bad("latency can be added only to one server over TCP without TLS: say --delay 0");
        // For the works whose contenders know such addresses.
        if (given.socket() != null || given.primary() != null) return redis;
        if (given.hosts().size() > 1) throw bad("--redis must name one server, not a cluster");
        return given.at(given.hosts().get(0));
    }

    /** As it was typed, but without the server: it becomes part of the report. */
    private String command() {
        String typed = String.join(" ", spec.commandLine().getParseResult().originalArgs());
        return ("./demo bench " + (redis == null ? typed : typed.replace(redis, "URI"))).strip();
    }

    private List<Double> usedDelays() {
        if (!delays.isEmpty()) return delays;
        return quick || !only.isEmpty() ? List.of(0.0) : List.of(0.0, 0.5, 2.0);
    }

    private List<Work> works() {
        List<Work> works = new ArrayList<>();
        for (double delay : usedDelays()) {
            if (!(delay >= 0 && delay <= 1_000)) throw bad("--delay must be from 0 to 1000 ms, not " + delay);
            works.addAll(delay == 0 ? Works.all() : Works.delayed(delay));
        }
        works.removeIf(work -> !isChosen(work.id()));
        if (quick) works.replaceAll(Work::mainContenders);
        return works;
    }

    private boolean isChosen(String id) {
        return only.isEmpty() ? !quick || Overview.includes(id) : only.stream().anyMatch(id::startsWith);
    }

    private static Stream<String> names() {
        return Stream.concat(
                Works.all().stream().map(Work::id), Growth.all().stream().map(Growth::id));
    }

    /** The value of an option, or the usual one if it is not given. */
    private int number(String option, @Nullable Integer given, int usual, int min, int max) {
        int value = given == null ? usual : given;
        if (value < min || value > max) throw bad(option + " must be from " + min + " to " + max + ", not " + value);
        return value;
    }

    private ParameterException bad(String why) {
        return new ParameterException(spec.commandLine(), why);
    }
}
