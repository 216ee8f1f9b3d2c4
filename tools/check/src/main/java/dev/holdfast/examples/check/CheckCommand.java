package dev.holdfast.examples.check;

import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.examples.check.judge.Comparison;
import dev.holdfast.examples.check.judge.Judge;
import dev.holdfast.examples.check.judge.Judge.Judgement;
import dev.holdfast.examples.check.report.Page;
import dev.holdfast.examples.check.report.Summary;
import dev.holdfast.examples.check.run.Run;
import dev.holdfast.examples.check.run.Settings;
import dev.holdfast.examples.common.DemoCommand;
import dev.holdfast.examples.common.DemoException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import me.tongfei.progressbar.ProgressBar;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ./demo check}: runs clients against real servers, breaks both, and judges what everybody saw. */
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpAutoWidth = true,
        header = {"Injects faults into real clients and servers, and checks the recorded history.", ""},
        descriptionHeading = "%n",
        description = {
            "Several JVMs acquire locks, write to a resource that checks fencing tokens, and increment "
                    + "counters, while clients and servers are killed, paused and partitioned, and clocks jump. "
                    + "Each JVM records a history. An independent checker then compares the histories with "
                    + "docs/reference/guarantees.md.",
            "",
            "A mild phase comes first: default options, and only pauses and partitions of 50 ms to 5 s, "
                    + "slow links and "
                    + "reconnects. A plain SET NX PX lock runs under the same faults, and Holdfast must survive what that survives, "
                    + "and also an empty restart of the server.",
            "",
            "The checks also run on deliberately broken locks, and must detect their bugs. The report is "
                    + "a self-contained HTML page. The histories next to it can be rechecked with --judge or by "
                    + "your own program; README.txt describes their format.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all checks passed",
            "1:a guarantee was violated",
            "2:could not start: invalid option, Redis unreachable, histories unreadable",
            "3:no violation, but a check was inconclusive"
        },
        footer = {
            "",
            "Examples:",
            "  ./demo check",
            "  ./demo check --sentinel --seed 42",
            "  ./demo check --quorum --faults crash,freeze --seconds 120",
            "  ./demo check --redis redis://staging:6379",
            "  ./demo check --judge demo-runs/check-20261224-140000"
        })
public final class CheckCommand extends DemoCommand {

    private static final String NONE = "none";

    @Option(
            names = "--sentinel",
            description = "start a primary with 2 replicas and 3 Sentinels instead of a single server")
    boolean sentinel;

    @Option(names = "--cluster", description = "start a Redis Cluster of 3 primaries with one replica each")
    boolean cluster;

    @Option(names = "--quorum", description = "start 3 independent servers; a lock needs a majority")
    boolean quorum;

    @Option(
            names = "--redis",
            paramLabel = "URI",
            description = "use this server, Sentinel or Cluster, and inject faults only into the clients and their "
                    + "connections; all names start with check- and are deleted afterwards")
    @Nullable
    String redis;

    @Option(names = "--workers", paramLabel = "N", description = "client JVMs, 2 to 16 (default: ${DEFAULT-VALUE})")
    int workers = 3;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "threads per client and lock, 1 to 16 (default: ${DEFAULT-VALUE})")
    int threads = 2;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "duration of the phase with severe faults, 3 to 600 (default: ${DEFAULT-VALUE})")
    int seconds = 60;

    @Option(
            names = "--mild-seconds",
            paramLabel = "N",
            description = "duration of the mild phase, up to 600; 0 skips it (default: half of --seconds, at least 8)")
    @Nullable
    Integer mildSeconds;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "the same seed injects the same faults in the same order (default: random)")
    long seed = ThreadLocalRandom.current().nextInt(1, 1_000_000);

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            split = ",",
            description =
                    "faults to inject: kill, pause, cut, partition, slow (clients), crash, freeze, restart, clock "
                            + "(servers), or none "
                            + "(default: all that apply)")
    List<String> faults = new ArrayList<>();

    @Option(
            names = "--broken",
            paramLabel = "LIST",
            split = ",",
            description =
                    "deliberately broken locks and counters to run as controls: plain-del, own-numbers, no-check, "
                            + "no-notice, no-expiry, get-set, or none (default: all)")
    List<String> broken = new ArrayList<>();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "a new or empty directory for the report and the histories (default: demo-runs/check-TIME)")
    @Nullable
    Path out;

    @Option(names = "--judge", paramLabel = "DIR", description = "only check the histories in this directory")
    @Nullable
    Path judge;

    @Override
    public Integer call() throws DemoException, InterruptedException {
        if (judge != null) {
            return judge(judge);
        }
        range("--workers", workers, 2, 16);
        range("--threads", threads, 1, 16);
        range("--seconds", seconds, 3, 600);
        range("--mild-seconds", mildSeconds(), 0, 600);
        Settings settings = new Settings(
                setUp(),
                redis == null ? List.of() : List.of(redis),
                workers,
                threads,
                seconds,
                seed,
                faults(),
                twins(),
                folder(),
                command(),
                false);
        Summary.announce(out(), settings);
        if (mildSeconds() > 0) {
            run("mild faults", settings.mildPhase(mildSeconds()));
        }
        run("severe faults", settings);
        return judge(settings.out());
    }

    private int mildSeconds() {
        return mildSeconds != null ? mildSeconds : Math.max(8, seconds / 2);
    }

    private void run(String phase, Settings settings) throws DemoException, InterruptedException {
        try (Run run = Run.prepare(settings);
                ProgressBar progress = bar(phase, settings.seconds())) {
            run.execute(second -> progress.stepTo(Math.min(second, settings.seconds())));
        } catch (IOException | UncheckedIOException failure) {
            throw new DemoException("the run was aborted: " + failure.getMessage(), failure);
        }
    }

    private int judge(Path folder) throws DemoException {
        if (!Files.isDirectory(folder)) {
            throw refusal("--judge must be a directory of histories, not " + folder);
        }
        try {
            History history = History.read(folder);
            Judgement judgement = Judge.judge(history);
            Path mild = folder.resolve(History.MILD);
            if (Files.isDirectory(mild)) {
                judgement = judgement.with(Comparison.of(History.read(mild)));
            }
            Path page = folder.resolve("report.html");
            Files.writeString(page, Page.of(history, judgement));
            Summary.print(out(), history, judgement, page);
            return switch (judgement.verdict()) {
                case HELD, EXCEPTION -> 0;
                case BROKEN -> 1;
                case UNKNOWN -> 3;
            };
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new DemoException("cannot check " + folder + ": " + unreadable.getMessage(), unreadable);
        }
    }

    private SetUp setUp() {
        List<SetUp> chosen = new ArrayList<>();
        if (sentinel) {
            chosen.add(SetUp.SENTINEL);
        }
        if (cluster) {
            chosen.add(SetUp.CLUSTER);
        }
        if (quorum) {
            chosen.add(SetUp.QUORUM);
        }
        if (redis != null) {
            chosen.add(SetUp.GIVEN);
        }
        if (chosen.size() > 1) {
            throw refusal("--sentinel, --cluster, --quorum and --redis are mutually exclusive");
        }
        return chosen.isEmpty() ? SetUp.SINGLE : chosen.get(0);
    }

    private Set<Fault> faults() {
        Set<Fault> possible = EnumSet.allOf(Fault.class);
        if (redis != null) {
            possible.removeIf(fault -> !fault.sparesServers());
        }
        List<String> names = chosen("--faults", faults, possible.stream().map(Fault::toString));
        possible.removeIf(fault -> !names.contains(fault.toString()));
        return possible;
    }

    private List<String> twins() {
        return chosen("--broken", broken, Stream.of(Check.values()).map(Check::twin));
    }

    /** Those that the user names out of these, or all. */
    private List<String> chosen(String option, List<String> named, Stream<String> possible) {
        List<String> all = possible.toList();
        if (named.isEmpty()) {
            return all;
        }
        if (named.equals(List.of(NONE))) {
            return List.of();
        }
        for (String name : named) {
            if (!all.contains(name)) {
                throw refusal(option + " must be " + NONE + " or some of " + String.join(",", all)
                        + (redis == null ? "" : " with --redis") + ", not " + name);
            }
        }
        return named;
    }

    private Path folder() throws DemoException {
        Path folder = out != null ? out : results("check");
        try (Stream<Path> files = Files.exists(folder) ? Files.list(folder) : Stream.empty()) {
            if (files.findAny().isPresent()) {
                throw refusal("--out must be a new or empty directory, but " + folder + " has files");
            }
        } catch (IOException none) {
            throw refusal("--out must be a directory, not " + folder);
        }
        return folder;
    }

    /** How to run this again. An address stays out of it: the page is passed on. */
    private String command() {
        List<String> words = new ArrayList<>(List.of("./demo check"));
        words.add(
                switch (setUp()) {
                    case SINGLE -> "";
                    case GIVEN -> "--redis URI";
                    default -> "--" + setUp().name().toLowerCase(Locale.ROOT);
                });
        words.add("--seed " + seed + " --seconds " + seconds + " --workers " + workers + " --threads " + threads);
        words.add(mildSeconds == null ? "" : "--mild-seconds " + mildSeconds);
        words.add(faults.isEmpty() ? "" : "--faults " + String.join(",", faults));
        words.add(broken.isEmpty() ? "" : "--broken " + String.join(",", broken));
        return words.stream().filter(word -> !word.isEmpty()).collect(Collectors.joining(" "));
    }
}
