package dev.holdfast.examples.races;

import dev.holdfast.examples.common.DemoCommand;
import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.races.gallery.Gallery;
import dev.holdfast.examples.races.run.Contest;
import dev.holdfast.examples.races.run.Pressure;
import dev.holdfast.examples.races.run.RealTrack;
import dev.holdfast.examples.races.run.Result;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import me.tongfei.progressbar.ProgressBar;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./demo races}: runs each race with naive code, which loses it, and with its remedy. */
@Command(
        name = "races",
        header = {"Runs race conditions, each with naive code and with its fix, and compares the results.", ""},
        description = {
            "Each race runs with real concurrency: several multi-threaded JVMs share Redis, a database "
                    + "and a file. The naive code runs first, then the fix, and the lost or wrong results of each "
                    + "are counted. If the naive code shows no error, it is rerun under more load, and the table "
                    + "says so.",
            ""
        },
        exitCodeList = {
            "0:all fixes passed: no result was lost or wrong",
            "1:a fix or a run failed",
            "2:could not start: invalid option, unknown race, Redis unreachable"
        },
        footer = {
            "",
            "Examples:",
            "  ./demo races",
            "  ./demo races --list",
            "  ./demo races paused-holder --seconds 5",
            "  ./demo races shared-counter account --redis redis://localhost"
        })
public final class RacesCommand extends DemoCommand {

    @Parameters(arity = "0..*", paramLabel = "NAME", description = "which races to run (default: all; see --list)")
    List<String> names = new ArrayList<>();

    @Option(names = "--list", description = "only list the races")
    boolean list;

    @Option(names = "--redis", paramLabel = "URI", description = "use this server instead of starting one")
    @Nullable
    String redis;

    @Option(names = "--workers", paramLabel = "N", description = "worker JVMs, 2 to 16 (default: ${DEFAULT-VALUE})")
    int workers = 3;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "threads per worker, 1 to 64 (default: ${DEFAULT-VALUE})")
    int threads = 4;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "how long each version runs, 1 to 600 (default: ${DEFAULT-VALUE})")
    int seconds = 1;

    @Override
    public Integer call() throws DemoException, InterruptedException {
        range("--workers", workers, 2, 16);
        range("--threads", threads, 1, 64);
        range("--seconds", seconds, 1, 600);
        Set<String> chosen = chosen();
        Report report = new Report(out());
        if (list) {
            report.list(chosen.stream().map(Gallery::race).toList());
            return 0;
        }
        List<Result> results = run(chosen);
        results.forEach(result -> report.lesson(Gallery.race(result.card().name()), result));
        report.table(results);
        return results.stream().allMatch(Result::passed) ? 0 : 1;
    }

    private Set<String> chosen() {
        for (String name : names) {
            if (!Gallery.names().contains(name)) {
                throw refusal("unknown race '" + name + "'; choose from " + String.join(", ", Gallery.names()));
            }
        }
        return names.isEmpty() ? Gallery.names() : new LinkedHashSet<>(names);
    }

    private List<Result> run(Set<String> chosen) throws DemoException, InterruptedException {
        List<Result> results = new ArrayList<>();
        try (RealTrack track = RealTrack.open(redis, workers);
                ProgressBar progress = bar("races", chosen.size())) {
            Contest contest = new Contest(track, Pressure.of(threads, seconds * 1_000L), progress::setExtraMessage);
            for (String name : chosen) {
                results.add(contest.hold(() -> Gallery.race(name)));
                progress.step();
            }
            progress.setExtraMessage("");
        }
        return results;
    }
}
