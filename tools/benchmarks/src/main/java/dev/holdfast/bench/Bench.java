package dev.holdfast.bench;

import dev.holdfast.bench.Session.Selection;
import dev.holdfast.bench.report.Figures;
import dev.holdfast.bench.report.Overview;
import dev.holdfast.bench.report.Pages;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.bench.trial.Fleet;
import dev.holdfast.bench.trial.Growth;
import dev.holdfast.bench.trial.RoundPlan;
import dev.holdfast.bench.trial.Work;
import dev.holdfast.bench.trial.Works;
import dev.holdfast.redis.connection.ServerUri;
import io.lettuce.core.RedisConnectionException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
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
        resourceBundle = "dev.holdfast.bench.report.versions",
        version = "Holdfast benchmarks ${bundle:Holdfast}",
        sortOptions = false,
        usageHelpAutoWidth = true,
        header = {"Benchmarks Holdfast against Redisson, Spring Integration, ShedLock and bare Lettuce.", ""},
        descriptionHeading = "%n",
        description = {
            "The libraries take turns on one Redis, in several rounds. Ratios are computed per round, and carry over to other "
                    + "machines better than absolute figures. Keep the machine otherwise idle.",
            "",
            "Without options, it measures what the manual shows in about 36 minutes, and rewrites the marked parts of "
                    + "docs/reference/performance.md and docs/contributing/measurements.md. "
                    + "The full report is saved under target/bench after every step.",
            "",
            "The fleet benchmarks start their own servers, and need a limit of 15 000 open files (ulimit -Hn).",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all benchmarks ran, whether or not they met their targets",
            "1:at least one benchmark failed or was skipped",
            "2:nothing ran: invalid option, unknown benchmark, or Redis unreachable"
        },
        footer = {
            "",
            "Examples:",
            "  ./demo bench --quick",
            "  ./demo bench --only fleet",
            "  ./demo bench --quick --only one-lock --only jvms-1-0ms",
            "  ./demo bench --only 'uncontended-1$' --library holdfast,redisson",
            "  ./demo bench --render target/bench/performance/figures.json",
            "  java -cp tools/benchmarks/target/holdfast-bench.jar org.openjdk.jmh.Main -h"
        })
public final class Bench implements Callable<Integer> {

    private static final Path DOCS = Path.of("docs");
    private static final Path PAGE = DOCS.resolve(Pages.PERFORMANCE);
    private static final Path REPORTS = Path.of("target", "bench");

    @Option(
            names = "--quick",
            description = "about 13 minutes: short rounds, no added latency, fleets of up to 100 clients")
    boolean quick;

    @Option(names = "--all", description = "run every benchmark, not only those in the manual; takes hours")
    boolean all;

    @Option(
            names = "--only",
            paramLabel = "NAME",
            description =
                    "run only the benchmarks whose name starts with NAME, or equals it if $ follows; repeatable (see --list)")
    List<String> only = new ArrayList<>();

    @Option(
            names = "--library",
            split = ",",
            paramLabel = "NAME",
            description =
                    "with --only: measure only these libraries, except in fleets and growth curves: ${COMPLETION-CANDIDATES}")
    List<Subject> libraries = new ArrayList<>();

    @Option(names = "--list", description = "list the benchmarks and exit")
    boolean list;

    @Option(
            names = "--redis",
            paramLabel = "URI",
            description = "use this server instead of starting one; skips the fleets unless --only names them")
    @Nullable
    String redis;

    @Option(
            names = "--delay",
            split = ",",
            paramLabel = "MS",
            description =
                    "latency to add per round trip, in ms (default: 0,0.5; 0 with --only or --quick; 0,0.5,2 with --all)")
    List<Double> delays = new ArrayList<>();

    @Option(names = "--rounds", paramLabel = "N", description = "measured rounds, 1 to 100 (default: 3)")
    @Nullable
    Integer rounds;

    @Option(
            names = "--millis",
            paramLabel = "N",
            description =
                    "length of a round; warm-ups and fleet windows scale with it (default: 1000; 400 with --quick)")
    @Nullable
    Integer millis;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description =
                    "start no benchmark after this time, 1 to 600 (default: 45; 600 with --all, --only or longer rounds)")
    @Nullable
    Integer minutes;

    @Option(
            names = "--render",
            paramLabel = "FILE",
            description = "measure nothing; rewrite the manual and the report from an earlier run's figures.json")
    @Nullable
    Path stored;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description =
                    "write the Markdown report there: FILE.md, FILE-details.md, and a directory FILE with plots and "
                            + "figures (default: target/bench/performance.md; partial.md with --quick or --only)")
    @Nullable
    Path page;

    @Option(
            names = "--profile",
            paramLabel = "DIR",
            description = "record an extra round of Holdfast with Java Flight Recorder, and list the hottest methods")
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
                .setCaseInsensitiveEnumValuesAllowed(true)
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
            write(figures(stored));
            return 0;
        }
        RoundPlan plan = new RoundPlan(
                1,
                number("--rounds", rounds, 3, 1, 100),
                Duration.ofMillis(number("--millis", millis, quick ? 400 : 1_000, 10, 600_000)));
        boolean longer = plan.rounds() > 5 || plan.time().toMillis() > 1_000;
        int limit = number("--minutes", minutes, isOverview() && !longer ? 45 : 600, 1, 600);
        Selection selection = selection();
        Figures figures;
        try (Session session = new Session(server(), plan, Duration.ofMinutes(limit), profile, out)) {
            figures = session.run(selection, command(), this::save);
        }
        write(figures);
        return figures.failures().isEmpty() ? 0 : 1;
    }

    private Selection selection() {
        List<Work> works = works();
        List<Fleet> fleets = Fleet.all().stream()
                .filter(fleet -> fleet.ids().stream().anyMatch(this::isChosen) && (redis == null || !only.isEmpty()))
                .toList();
        List<Growth> curves = Growth.all().stream()
                .filter(curve -> isChosen(curve.id()))
                .map(curve -> quick || isOverview() ? curve.shorter() : curve)
                .toList();
        if (works.isEmpty() && fleets.isEmpty() && curves.isEmpty()) {
            throw bad("no benchmark is named " + String.join(" or ", only) + "; the names are "
                    + String.join(", ", names().toList()));
        }
        return new Selection(works, fleets, quick ? List.of(10, 100) : List.of(10, 100, 1_000), curves);
    }

    /** Whether only the benchmarks and libraries of the overview are measured. */
    private boolean isOverview() {
        return !all && only.isEmpty();
    }

    /** The manual gets only the overview, and only in the root of a clone; the details stay out of version control. */
    private boolean updatesManual() {
        if (page == null) return !quick && isOverview() && Files.exists(PAGE);
        return page.toAbsolutePath().normalize().equals(PAGE.toAbsolutePath());
    }

    private Path report() {
        if (page != null && !updatesManual()) return page;
        return REPORTS.resolve(quick || !only.isEmpty() ? "partial.md" : "performance.md");
    }

    private void save(Figures figures) {
        try {
            Pages.write(figures, report());
        } catch (IOException unwritable) {
            throw new UncheckedIOException("cannot write the report: " + unwritable, unwritable);
        }
    }

    private void write(Figures figures) throws IOException {
        save(figures);
        if (updatesManual()) Pages.writeManual(figures, DOCS);
        PrintWriter out = spec.commandLine().getOut();
        out.println("Wrote " + report() + (updatesManual() ? " and the manual's figures" : ""));
        out.flush();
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
            throw bad("latency can be added only to one server over TCP without TLS: use --delay 0");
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
        if (quick || !only.isEmpty()) return List.of(0.0);
        return all ? List.of(0.0, 0.5, 2.0) : List.of(0.0, 0.5);
    }

    private List<Work> works() {
        List<Work> works = new ArrayList<>();
        for (double delay : usedDelays()) {
            if (!(delay >= 0 && delay <= 1_000)) throw bad("--delay must be from 0 to 1000 ms, not " + delay);
            works.addAll(delay == 0 ? Works.all() : Works.delayed(delay));
        }
        // Some have a latency of their own, which the user may not want and some addresses do not allow.
        if (usedDelays().equals(List.of(0.0))
                && (only.isEmpty()
                        || (redis != null
                                && ServerUri.parse(Objects.requireNonNull(server()))
                                        .plainServer()
                                        .isEmpty()))) works.removeIf(work -> work.delay() > 0);
        works.removeIf(work -> !isChosen(work.id()));
        if (isOverview()) works.replaceAll(Work::overviewContenders);
        else if (quick && libraries.isEmpty()) works.replaceAll(Work::mainContenders);
        if (libraries.isEmpty()) return works;
        if (only.isEmpty()) throw bad("--library needs --only");
        works.replaceAll(work -> work.keeping(contender -> libraries.contains(contender.subject())));
        for (Work work : works) {
            if (work.contenders().isEmpty()) throw bad("none of these libraries takes part in " + work.id());
        }
        return works;
    }

    private boolean isChosen(String id) {
        if (only.isEmpty()) return all || Overview.includes(id);
        String whole = id.replaceFirst("[+].*", "") + "$";
        return only.stream().anyMatch(name -> id.startsWith(name) || whole.equals(name));
    }

    private static Stream<String> names() {
        return Stream.of(
                        Works.all().stream().map(Work::id),
                        Fleet.all().stream().flatMap(fleet -> fleet.ids().stream()),
                        Growth.all().stream().map(Growth::id))
                .flatMap(ids -> ids);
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
