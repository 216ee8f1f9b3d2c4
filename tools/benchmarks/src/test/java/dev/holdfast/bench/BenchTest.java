package dev.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.bench.report.Figures;
import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.bench.trial.RoundPlan;
import dev.holdfast.bench.trial.Slices;
import dev.holdfast.bench.trial.Trial;
import dev.holdfast.bench.trial.Work;
import dev.holdfast.bench.trial.Work.Contender;
import dev.holdfast.rig.LocalRedis;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
final class BenchTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... args) {
        return Bench.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(args);
    }

    @Test
    void aRunWritesItsReport(@TempDir Path directory) throws Exception {
        Path report = directory.resolve("performance.md");
        int code;
        try (LocalRedis server = LocalRedis.start()) {
            server.command("ACL", "SETUSER", "bench", "on", ">a@secret", "~*", "&*", "+@all");
            String redis = "--redis=bench:a@secret@" + server.host() + ":" + server.port();
            code = run(
                    "--quick",
                    "--rounds=1",
                    "--millis=50",
                    "--delay=0,1",
                    "--only=semaphore",
                    "--out=" + report,
                    redis);
        }
        assertThat(code).as(out.toString() + err).isZero();
        assertThat(out.toString()).contains("Holdfast / Redisson, ops/s");
        assertThat(Files.readString(report))
                .contains("| Semaphore with 4 permits, 16 threads | ")
                .containsPattern("(Redis|Valkey) \\d")
                .contains("Redisson 4.", "Spring Integration 7.")
                .contains("`./demo bench --quick --rounds=1")
                .doesNotContain("secret");
        assertThat(Files.readString(directory.resolve("performance-details.md")))
                .contains("### semaphore+1 ms")
                .contains("`./demo bench --only semaphore --delay 1`")
                .contains("| Redisson |")
                .contains("](performance/semaphore.svg)");
        assertThat(Files.readString(directory.resolve("performance/semaphore.svg")))
                .startsWith("<svg")
                .contains("Holdfast");
    }

    @Test
    void aFailingBenchmarkLosesNoOtherResults() throws Exception {
        Contender broken = new Contender("broken", Subject.JAVA, (subject, context) -> {
            throw new IllegalStateException("out of order");
        });
        Contender working = new Contender("working", Subject.JAVA, (subject, context) -> time -> new Sample());
        List<Work> works = Stream.of(working, broken, working)
                .map(each -> new Work(each.name(), "", 0, List.of(each), List.of(), usual -> usual))
                .toList();
        List<Integer> saved = new ArrayList<>();
        RoundPlan plan = new RoundPlan(0, 1, Duration.ZERO);
        try (Session session = new Session(null, plan, Duration.ofHours(1), null, new PrintWriter(out))) {
            Figures figures = session.run(
                    new Session.Selection(works, List.of(), List.of(), List.of()),
                    "./demo bench",
                    each -> saved.add(each.works().size()));
            assertThat(figures.failures()).containsExactly("broken: java.lang.IllegalStateException: out of order");
        }
        assertThat(saved).containsExactly(1, 1, 2);
    }

    @Test
    void aSlicedWorkTakesOnlyItsThroughputFromTheSlices() throws Exception {
        Work work = new Work("sliced", "", 0, List.of(fixed("slow", 1), fixed("fast", 3)), List.of(), usual -> usual);
        RoundPlan plan = new RoundPlan(0, Duration.ZERO, 3, Duration.ofMillis(10), Duration.ofMillis(5));
        try (Session session = new Session(null, plan, Duration.ofHours(1), null, new PrintWriter(out))) {
            Figures figures = session.run(
                    new Session.Selection(List.of(work), List.of(), List.of(), List.of()), "./demo bench", each -> {});
            assertThat(figures.works().get(0).contenders().values())
                    .extracting(Sample::values)
                    .containsExactly(
                            Map.of(Metric.THROUGHPUT, 200.0, Metric.P99, 1.0),
                            Map.of(Metric.THROUGHPUT, 600.0, Metric.P99, 3.0));
        }
    }

    /** Reports this number as the operations of each slice, and as the p99 of each round. */
    private static Contender fixed(String name, int number) {
        return new Contender(name, Subject.JAVA, (subject, context) -> new Trial() {
            @Override
            public Sample run(Duration time) {
                return new Sample().with(Metric.THROUGHPUT, -1).with(Metric.P99, number);
            }

            @Override
            public Slices.Count count(Duration time) {
                return new Slices.Count(number, time.toNanos());
            }
        });
    }

    /** The trial fails if the other client does not hold the lock during a slice. */
    @Test
    void triesOfAHeldLockRunInSlices(@TempDir Path directory) {
        int code =
                run("--quick", "--rounds=1", "--millis=20", "--only=try-other", "--out=" + directory.resolve("r.md"));
        assertThat(code).as(out.toString() + err).isZero();
        assertThat(out.toString()).containsPattern("plain lock / bare Lettuce, ops/s  [0-9]");
    }

    @Test
    void callersRunOnVirtualThreads(@TempDir Path directory) throws Exception {
        Path report = directory.resolve("r.md");
        int code = run("--quick", "--rounds=1", "--millis=20", "--only=virtual-counter-one", "--out=" + report);
        assertThat(code).as(out.toString() + err).isZero();
        assertThat(Files.readString(report)).containsPattern("Increment, one name, 10 000 virtual threads \\| [1-9]");
    }

    @Tag("demo")
    @Test
    void aDurableWorkGetsAReplica() {
        int code = run("--quick", "--rounds=1", "--millis=20", "--only=durable-mix");
        assertThat(code).as(out.toString() + err).isZero();
        assertThat(out.toString()).contains("durable-mix").doesNotContain("not measured");
    }

    @Tag("demo")
    @Test
    void oneWorkRunsWithTheChosenLibraries(@TempDir Path directory) throws Exception {
        int code = run(
                "--rounds=1",
                "--millis=10",
                "--only=uncontended-1$",
                "--library=holdfast,spring_spin",
                "--out=" + directory.resolve("r.md"));
        assertThat(code).as(out.toString() + err).isZero();
        assertThat(Figures.read(directory.resolve("r/figures.json")).works())
                .singleElement()
                .satisfies(work -> assertThat(work.contenders()).containsOnlyKeys("Holdfast", "Spring (default)"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis://127.0.0.1:1",
                "127.0.0.1:1",
                "rediss://:a^secret@127.0.0.1:1",
                "redis://:a/secret@127.0.0.1:1",
                "127.0.0.1:1,127.0.0.1:2"
            })
    void aServerThatCannotBeUsedIsRefused(String uri) {
        assertThat(run("--quick", "--only=semaphore", "--redis=" + uri)).isEqualTo(2);
        assertThat(err.toString()).startsWith("bench: ").hasLineCount(1).doesNotContain("secret");
    }

    @Test
    void sentinelsAreAskedForTheServer() {
        assertThat(run("--quick", "--only=metrics-1", "--redis=redis-sentinel://127.0.0.1:1/0#main"))
                .isEqualTo(2);
        assertThat(err.toString()).containsIgnoringCase("connect");
    }

    @Test
    void badOptionsAreRefused() {
        assertThat(run("--only=nothing-like-it")).isEqualTo(2);
        assertThat(err.toString())
                .contains("no benchmark is named nothing-like-it")
                .contains("uncontended-16");
        assertThat(run("--quick", "--delay=-1")).isEqualTo(2);
        assertThat(run("--quick", "--rounds=0")).isEqualTo(2);
        assertThat(run("--quick", "--millis=1")).isEqualTo(2);
        assertThat(run("--library=holdfast")).isEqualTo(2);
        assertThat(run("--only=semaphore", "--library=shedlock")).isEqualTo(2);
    }

    @Test
    void worksHaveNamesOfTheirOwn() {
        assertThat(run("--list")).isZero();
        assertThat(out.toString().lines()).hasSizeGreaterThan(30).doesNotHaveDuplicates();
    }
}
