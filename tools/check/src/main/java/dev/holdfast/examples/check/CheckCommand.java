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
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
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
        version = "Holdfast demo 0.1.0",
        sortOptions = false,
        usageHelpAutoWidth = true,
        header = {"Does it keep its promises when things break? Histories from real servers, and a judge.", ""},
        descriptionHeading = "%n",
        description = {
            "Several JVMs take locks, write to something that checks fencing tokens, and count, while clients and servers are "
                    + "killed, stopped, cut off and given wrong clocks. Each writes down what it sees. Then a judge that believes "
                    + "neither clients nor servers compares the histories with docs/guarantees.md.",
            "",
            "A mild phase comes first: default options, and only pauses and silences of 50 ms to 5 s, slow links and "
                    + "reconnects. A plain SET NX PX lock runs under the same faults, and Holdfast must survive what that survives.",
            "",
            "The same checks also run on locks that are broken on purpose, and have to notice. The report is a page to pass on; "
                    + "the histories beside it can be judged again, by --judge or by a program of yours: "
                    + "README.txt there has their format.",
            ""
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:everything that was checked held",
            "1:a promise was broken",
            "2:there was no run: bad option, Redis unreachable, histories unreadable",
            "3:nothing was broken, but a check could not tell"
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
            description = "start a primary with 2 replicas and 3 Sentinels, in place of a single server")
    boolean sentinel;

    @Option(names = "--cluster", description = "start a Redis Cluster of 3 primaries with a replica each")
    boolean cluster;

    @Option(names = "--quorum", description = "start 3 independent servers, a majority of which keeps the locks")
    boolean quorum;

    @Option(
            names = "--redis",
            paramLabel = "URI",
            description =
                    "use this server, Sentinels or cluster, and break nothing but the clients and their connections; all "
                            + "names begin with check- and are removed in the end")
    @Nullable
    String redis;

    @Option(names = "--workers", paramLabel = "N", description = "client JVMs, 2 to 16 (default: ${DEFAULT-VALUE})")
    int workers = 3;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "threads of each for one lock, 1 to 16 (default: ${DEFAULT-VALUE})")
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
            description = "the same seed breaks the same things in the same order (default: a new one)")
    long seed = ThreadLocalRandom.current().nextInt(1, 1_000_000);

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            split = ",",
            description =
                    "what to break: kill, pause, cut, partition, slow (clients), crash, freeze, clock (servers), or none "
                            + "(default: all that is possible)")
    List<String> faults = new ArrayList<>();

    @Option(
            names = "--broken",
            paramLabel = "LIST",
            split = ",",
            description =
                    "which locks and counters that are broken on purpose run beside: plain-del, own-numbers, no-check, "
                            + "no-notice, no-expiry, get-set, or none (default: all)")
    List<String> broken = new ArrayList<>();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "a new or empty folder for the page and the histories (default: demo-runs/check-TIME)")
    @Nullable
    Path out;

    @Option(names = "--judge", paramLabel = "DIR", description = "run nothing, and judge the histories in this folder")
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
            throw new DemoException("the run broke off: " + failure.getMessage(), failure);
        }
    }

    private int judge(Path folder) throws DemoException {
        if (!Files.isDirectory(folder)) {
            throw refusal("--judge must be a folder of histories, not " + folder);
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
            throw new DemoException("cannot judge " + folder + ": " + unreadable.getMessage(), unreadable);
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
            throw refusal("--sentinel, --cluster, --quorum and --redis exclude each other");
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
        Path folder = out != null
                ? out
                : Path.of(
                        "demo-runs",
                        "check-"
                                + DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)
                                        .format(LocalDateTime.now(ZoneId.systemDefault())));
        try (Stream<Path> files = Files.exists(folder) ? Files.list(folder) : Stream.empty()) {
            if (files.findAny().isPresent()) {
                throw refusal("--out must be a new or an empty folder, and " + folder + " has files");
            }
        } catch (IOException none) {
            throw refusal("--out must be a folder, not " + folder);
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
