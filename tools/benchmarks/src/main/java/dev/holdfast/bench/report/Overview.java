package dev.holdfast.bench.report;

import static dev.holdfast.bench.subject.Subject.HOLDFAST;
import static dev.holdfast.bench.subject.Subject.HOLDFAST_JEDIS;
import static dev.holdfast.bench.subject.Subject.HOLDFAST_PLAIN;
import static dev.holdfast.bench.subject.Subject.LETTUCE;
import static dev.holdfast.bench.subject.Subject.REDISSON;
import static dev.holdfast.bench.subject.Subject.REDISSON_FAIR;
import static dev.holdfast.bench.subject.Subject.SHEDLOCK;
import static dev.holdfast.bench.subject.Subject.SHEDLOCK_JEDIS;
import static dev.holdfast.bench.subject.Subject.SPRING;
import static dev.holdfast.bench.subject.Subject.SPRING_SPIN;

import dev.holdfast.bench.report.Figures.WorkFigures;
import dev.holdfast.bench.subject.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The manual's tables: the results by which one chooses a library. A run without options measures only these. */
public final class Overview {

    /**
     * One row of a table.
     *
     * @param work the id of the work that measures it; ends with "+" if latency is added
     * @param words what is measured, for readers who do not know the ids
     * @param holdfast the contender in Holdfast's column; if that runs over Jedis, so does ShedLock
     */
    private record Row(String work, String words, Metric metric, Subject holdfast) {
        Row(String work, String words, Metric metric) {
            this(work, words, metric, HOLDFAST);
        }

        Row(String work, String words) {
            this(work, words, Metric.THROUGHPUT);
        }

        boolean shows(String id) {
            return work.equals(id.replaceFirst("[+].*", "+"));
        }

        Subject contender(Subject column) {
            if (column == SHEDLOCK && holdfast == HOLDFAST_JEDIS) return SHEDLOCK_JEDIS;
            return column == HOLDFAST ? holdfast : column;
        }

        Sample result(WorkFigures figures, Subject column) {
            if (holdfast == HOLDFAST_JEDIS && contender(column) == column) return new Sample();
            return figures.contenders().getOrDefault(contender(column).title(), new Sample());
        }
    }

    /** In the order of their columns. */
    private static final List<Subject> LIBRARIES =
            List.of(HOLDFAST, HOLDFAST_PLAIN, REDISSON, REDISSON_FAIR, SPRING_SPIN, SPRING, SHEDLOCK, LETTUCE);

    /** Those that Holdfast should not be behind. */
    private static final List<Subject> PEERS = List.of(REDISSON, REDISSON_FAIR, SPRING_SPIN, SPRING, SHEDLOCK);

    private static final List<Row> GENERAL_RATES = List.of(
            new Row("uncontended-1", "Lock and unlock, 1 thread"),
            new Row("uncontended-16", "Lock and unlock, 16 threads, separate locks"),
            new Row("uncontended-1", "Over Jedis, 1 thread", Metric.THROUGHPUT, HOLDFAST_JEDIS),
            new Row("uncontended-16", "Over Jedis, 16 threads", Metric.THROUGHPUT, HOLDFAST_JEDIS),
            new Row("one-lock-16", "One lock, 16 threads of one JVM"),
            new Row("jvms-1-0ms", "One lock, 3 JVMs of 1 thread, 0 ms holds"),
            new Row("jvms-1-1ms", "One lock, 3 JVMs of 1 thread, 1 ms holds"),
            new Row("jvms-4-1ms", "One lock, 3 JVMs of 4 threads, 1 ms holds"),
            new Row("try-other", "Try a lock that another client holds"),
            new Row("try-same", "Try a lock that the same client holds"),
            new Row("free-permit", "Free permit and release, 1 thread"),
            new Row("free-permit-16", "Free permit and release, 16 threads, separate semaphores"),
            new Row("semaphore", "Semaphore with 4 permits, 16 threads"),
            new Row("large-semaphore-1ms+", "1 000 permits, 200 threads, 100 ms holds"),
            new Row("large-semaphore-10ms+", "1 000 permits, 200 threads, 100 ms holds"),
            new Row("weighted-permits+", "1 to 10 of 1 000 permits, 32 threads"),
            new Row("read-write", "Read/write lock, 10 % writes, 16 threads"),
            new Row("increment-1", "Increment one counter, 1 thread"),
            new Row("increment-64", "Increment one counter, 64 threads"),
            new Row("mixed-counter+", "Mixed asynchronous calls of one counter, 1 000 in flight"),
            new Row("limiter-batch+", "A batch of 50 000 rate limiter calls"),
            new Row("uncontended-1+", "Lock and unlock, 1 thread"),
            new Row("uncontended-16+", "Lock and unlock, 16 threads, separate locks"),
            new Row("jvms-1-0ms+", "One lock, 3 JVMs of 1 thread, 0 ms holds"));

    private static final List<Row> RATES = Stream.concat(
                    GENERAL_RATES.stream(), VirtualTable.cells().stream().map(cell -> new Row(cell.id(), cell.title())))
            .toList();

    /** The works of {@link #RATES} that the performance page shows. They include all that the README quotes. */
    private static final List<String> MAIN_WORKS = List.of(
            "uncontended-1",
            "uncontended-16",
            "one-lock-16",
            "jvms-1-0ms",
            "jvms-1-1ms",
            "jvms-4-1ms",
            "free-permit",
            "semaphore",
            "increment-1",
            "increment-64",
            "uncontended-1+",
            "uncontended-16+",
            "jvms-1-0ms+");

    private static final List<Row> COSTS = List.of(
            new Row("jvms-1-0ms+", "Median gap when the lock moves to another JVM", Metric.HANDOVER),
            new Row("jvms-1-1ms", "Longest wait, 3 JVMs of 1 thread, 1 ms holds", Metric.LONGEST_WAIT),
            new Row("paused-waiter", "Longest wait behind a waiter paused for 2 s", Metric.LONGEST_WAIT),
            new Row("uncontended-16", "Client CPU per hold, 16 threads", Metric.CLIENT_CPU),
            new Row("uncontended-16", "Server CPU per hold, 16 threads", Metric.SERVER_CPU),
            new Row("jvms-1-0ms", "Server CPU per hold, one lock, 3 JVMs, 0 ms holds", Metric.SERVER_CPU),
            new Row("free-permit", "Server CPU per free permit, 1 thread", Metric.SERVER_CPU),
            new Row("free-read-lock", "Server CPU per free read lock, 1 thread", Metric.SERVER_CPU),
            new Row("counter-get", "Server CPU per counter `get()`, 1 thread", Metric.SERVER_CPU),
            new Row("heap-held", "Heap per held lock", Metric.HEAP),
            new Row("start-cold", "Cold start, new JVM to first lock", Metric.READY),
            new Row("start-cold", "Cold start, CPU time", Metric.START_CPU),
            new Row("start-cold", "Cold start over Jedis", Metric.READY, HOLDFAST_JEDIS),
            new Row("start-warm", "Warm start, connect to first lock", Metric.READY));

    private static final List<Map.Entry<String, Metric>> PLOTS = List.of(
            Map.entry("growth-own", Metric.THROUGHPUT),
            Map.entry("growth-shared", Metric.THROUGHPUT),
            Map.entry("fleet-single-waiting", Metric.COMMAND_RATE),
            Map.entry("fleet-single-lock", Metric.PER_HOLD));

    /** Smaller differences are within the range of the rounds. */
    static final double NOTICEABLE = 1.05;

    /** The same for the 99th percentile, which varies more. */
    private static final double NOTICEABLE_P99 = 1.25;

    private static final int COLUMNS = 140;

    private final Figures figures;
    private final Pages pages;
    /** Every row in which a peer does better, so that nobody has to search for it. */
    private final List<String> behind = new ArrayList<>();

    Overview(Figures figures, Pages pages) {
        this.figures = figures;
        this.pages = pages;
    }

    /** Whether the page shows results of this work, curve or fleet. */
    public static boolean includes(String id) {
        return FleetTable.includes(id)
                || PLOTS.stream().anyMatch(plot -> plot.getKey().equals(id))
                || rows(id).findAny().isPresent();
    }

    private static Stream<Row> rows(String work) {
        return Stream.of(RATES, COSTS).flatMap(List::stream).filter(row -> row.shows(work));
    }

    /** Whether the page shows the results of this contender. */
    public static boolean includes(String work, String contender) {
        // Several JVMs need a long warm-up per library; Spring's spin lock stands for all clients that only retry.
        if (work.startsWith("jvms-") && contender.equals(LETTUCE.title())) return false;
        return rows(work)
                .flatMap(row -> LIBRARIES.stream().map(row::contender))
                .anyMatch(library -> library.title().equals(contender));
    }

    /** The main rows, for the performance page. */
    String summary() {
        List<Row> rows = RATES.stream()
                .filter(row -> row.holdfast() == HOLDFAST && MAIN_WORKS.contains(row.work()))
                .toList();
        String setup = item("Setup: " + facts("processors", "server", "Java"));
        return release() + "\n" + setup + item("Versions: " + facts("versions")) + note() + "\n" + table(rows)
                + VirtualTable.text(figures);
    }

    private String note() {
        return facts("note").isEmpty() ? "" : item("Note: " + facts("note"));
    }

    /** The whole overview, as a section of another page. */
    String section() {
        return release() + text().replace("# Performance\n", "").replace("\n## ", "\n### ");
    }

    /** The manual can be newer than its figures. */
    private String release() {
        return "**These figures were measured with " + facts("versions").replaceFirst(",.*", "") + ".**\n";
    }

    String text() {
        StringBuilder text = new StringBuilder("# Performance\n\n");
        text.append(
                wrap(
                        "One run of `" + figures.facts().getOrDefault("command", "./demo bench")
                                + "` generates these tables, and a detailed report under `target/bench`. The libraries take turns on one server,"
                                + " and each figure is the median of the rounds. Compare ratios: absolute figures depend on the machine."));
        text.append('\n')
                .append(item("Setup: " + facts("processors", "server", "Java", "rounds")))
                .append(item("Versions: " + facts("versions")));
        if (!facts("added latency").isEmpty()) text.append(item("Added RTT: " + facts("added latency")));
        text.append(note());
        if (!figures.failures().isEmpty()) {
            text.append(item(figures.failures().stream()
                    .map(failure -> failure.replaceFirst("(?s):.*", ""))
                    .collect(Collectors.joining(", ", "Not measured: ", ""))));
        }
        text.append("""

                ## Throughput and latency

                Operations per second. In brackets is the p99 latency in ms over all rounds, if they have 1 000 samples. \
                Redisson (fair) is `getFairLock`,
                FIFO like Holdfast. Spring is Spring Integration's `RedisLockRegistry`, by default a spin lock; \
                like ShedLock, it renews no lease. Bare
                Lettuce is a baseline, not a peer: `SET NX PX`, compare-and-delete and `INCRBY`, with busy retries. \
                Only Holdfast batches Lettuce's socket
                writes, and hands a lock or permit to another thread of the same client without a round trip. \
                Where results are close, there are three times
                as many shorter rounds, in which the libraries alternate every 5 ms (50 ms with 16 threads) \
                in random order.
                Unless a row names a longer hold, a lock is released at once, with no work under it.

                """).append(table(RATES));
        text.append("\n## Hand-over, CPU, memory and startup\n\n").append(table(COSTS));
        FleetTable fleets = new FleetTable(figures);
        text.append(fleets.text()).append(plots());
        if (!fleets.behind().isEmpty())
            behind.add("Fleets, where Redisson costs less: " + String.join("; ", fleets.behind()));
        if (!behind.isEmpty()) {
            text.append("\n## Where Holdfast is behind\n\n");
            behind.forEach(row -> text.append(item(row)));
            text.append("""

                    Each line names the peer that is furthest ahead. Differences below 5 % (p99: 25 %) are not listed.
                    [What the guarantees cost](internals.md#what-the-guarantees-cost) explains the main ones.
                    """);
        }
        return text.toString();
    }

    private static String wrap(String text) {
        return wrap(text, "");
    }

    private static String wrap(String text, String indent) {
        StringBuilder lines = new StringBuilder();
        String rest = text;
        // Not inside a number, nor before its unit.
        for (int end; rest.length() > COLUMNS && (end = lastBreak(rest)) > indent.length(); ) {
            lines.append(rest, 0, end).append('\n');
            rest = indent + rest.substring(end + 1);
        }
        return lines + rest + "\n";
    }

    private static int lastBreak(String line) {
        int end = line.lastIndexOf(' ', COLUMNS);
        while (end > 0 && Character.isDigit(line.charAt(end - 1))) end = line.lastIndexOf(' ', end - 1);
        return end;
    }

    private static String item(String text) {
        return wrap("- " + text, "  ");
    }

    private String facts(String... names) {
        return Stream.of(names)
                .map(figures.facts()::get)
                .filter(Objects::nonNull)
                .collect(Collectors.joining("; "));
    }

    /** A row with added latency shows the first such latency of the run; the details have the others. */
    private Table table(List<Row> rows) {
        Table table = new Table("", LIBRARIES.stream().map(Subject::title));
        for (Row row : rows) {
            figures.works().stream()
                    .filter(work -> row.shows(work.id()))
                    .findFirst()
                    .filter(work -> LIBRARIES.stream()
                            .anyMatch(library ->
                                    !cell(row, row.result(work, library)).isEmpty()))
                    .ifPresent(work -> {
                        String words = row.words()
                                + work.id().replaceFirst("[^+]*", "").replaceFirst(".+", ", $0 RTT");
                        String unit = row.metric() == Metric.THROUGHPUT
                                ? ""
                                : " (" + row.metric().unit() + ")";
                        table.row(
                                words + unit, LIBRARIES.stream().map(library -> cell(row, row.result(work, library))));
                        List<String> losses = new ArrayList<>();
                        for (Subject ours : List.of(HOLDFAST, HOLDFAST_PLAIN)) {
                            String loss = losses(row, work, ours);
                            if (!loss.isEmpty()) losses.add(ours == HOLDFAST ? loss : "plain lock " + loss);
                        }
                        if (!losses.isEmpty()) behind.add(words + ": " + String.join("; ", losses));
                    });
        }
        return table;
    }

    private static String cell(Row row, Sample result) {
        String text = result.text(row.metric());
        if (row.metric() != Metric.THROUGHPUT) return text;
        double p99 = result.get(Metric.P99);
        return Double.isNaN(p99) ? text : text + " (" + Numbers.brief(p99 / 1e3) + ")";
    }

    /**
     * The peer that is furthest ahead, and of those that are not, the one with the best p99; empty if there is neither. What was
     * not measured is NaN, and never ahead.
     */
    private static String losses(Row row, WorkFigures work, Subject library) {
        boolean rate = row.metric() == Metric.THROUGHPUT;
        Sample ours = row.result(work, library);
        TreeMap<Double, String> ahead = new TreeMap<>();
        TreeMap<Double, String> aheadInP99 = new TreeMap<>();
        for (Subject peer : PEERS) {
            Sample theirs = row.result(work, peer);
            double times = ours.get(row.metric()) / theirs.get(row.metric());
            double p99 = ours.get(Metric.P99) / theirs.get(Metric.P99);
            if (!rate) {
                if (times >= NOTICEABLE) ahead.put(times, percent(times - 1) + " more than " + peer.title());
            } else if (1 / times >= NOTICEABLE) {
                ahead.put(1 / times, percent(1 - times) + " slower than " + peer.title());
            } else if (p99 >= NOTICEABLE_P99) {
                aheadInP99.put(p99, "p99 " + percent(p99 - 1) + " above " + peer.title());
            }
        }
        return Stream.of(ahead, aheadInP99)
                .filter(losses -> !losses.isEmpty())
                .map(losses -> losses.lastEntry().getValue())
                .collect(Collectors.joining(", "));
    }

    private static String percent(double fraction) {
        return String.format(Locale.ROOT, "%.0f %%", 100 * fraction);
    }

    /** Up to four plots, two in a row. */
    private String plots() {
        List<String> images = new ArrayList<>();
        for (Map.Entry<String, Metric> plot : PLOTS)
            figures.curve(plot.getKey()).ifPresent(curve -> images.add(pages.show(curve, plot.getValue())));
        images.removeIf(String::isEmpty);
        if (images.isEmpty()) return "";
        if (images.size() % 2 == 1) images.add("");
        StringBuilder text = new StringBuilder("\n| | |\n| --- | --- |\n");
        for (int image = 0; image < images.size(); image += 2) {
            text.append("| " + images.get(image) + " | " + images.get(image + 1) + " |\n");
        }
        return text.toString();
    }
}
