package dev.holdfast.bench.report;

import static dev.holdfast.bench.subject.Subject.HOLDFAST;
import static dev.holdfast.bench.subject.Subject.HOLDFAST_JEDIS;
import static dev.holdfast.bench.subject.Subject.LETTUCE;
import static dev.holdfast.bench.subject.Subject.REDISSON;
import static dev.holdfast.bench.subject.Subject.SHEDLOCK;
import static dev.holdfast.bench.subject.Subject.SPRING;

import dev.holdfast.bench.report.Figures.CurveFigures;
import dev.holdfast.bench.report.Figures.WorkFigures;
import dev.holdfast.bench.subject.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The first page: the main results of all libraries on one screen. {@code --quick} measures only what it shows. */
public final class Overview {

    /**
     * One row of a table.
     *
     * @param work the id of the work that measures it
     * @param words what is measured, for readers who do not know the ids
     */
    private record Row(String work, String words, Metric metric) {
        Row(String work, String words) {
            this(work, words, Metric.THROUGHPUT);
        }
    }

    /** In the order of their columns. */
    private static final List<Subject> LIBRARIES =
            List.of(HOLDFAST, HOLDFAST_JEDIS, REDISSON, SPRING, SHEDLOCK, LETTUCE);

    /** Those that Holdfast should not be behind. */
    private static final List<Subject> PEERS = List.of(REDISSON, SPRING, SHEDLOCK);

    /** The only work of the page without a time for each operation, because it starts many at once. */
    private static final String UNTIMED = "increment-async";

    private static final List<Row> RATES = List.of(
            new Row("uncontended-1", "Lock and unlock, 1 thread"),
            new Row("uncontended-16", "Lock and unlock, 16 threads with separate locks"),
            new Row("first-seconds", "Lock and unlock, 16 threads, in the first 5 s of a JVM"),
            new Row("retained-1", "Lock and unlock, 1 thread, locks that the process retains"),
            new Row("one-lock-16", "One lock, 16 threads of one JVM"),
            new Row("jvms-1-0ms", "One lock, 3 JVMs with 1 thread each"),
            new Row("jvms-4-1ms", "One lock, 3 JVMs with 4 threads each, held for 1 ms"),
            new Row("try-other", "Try a lock that another client holds"),
            new Row("semaphore", "Semaphore with 4 permits, 16 threads"),
            new Row("read", "Read lock, 16 threads"),
            new Row("read-write", "Read/write lock, one write in ten, 16 threads"),
            new Row("increment-1", "Increment one counter, 1 thread"),
            new Row("increment-64", "Increment one counter, 64 threads"),
            new Row(UNTIMED, "Increment one counter without waiting for answers"));

    private static final List<Row> COSTS = List.of(
            new Row("paced-500", "Client CPU for lock and unlock, 500 times a second", Metric.CLIENT_CPU),
            new Row("uncontended-16", "Client CPU for lock and unlock, 16 threads", Metric.CLIENT_CPU),
            new Row("uncontended-16", "Server CPU for lock and unlock, 16 threads", Metric.SERVER_CPU),
            new Row("renewals", "Client CPU while 50 000 locks are held", Metric.CLIENT_LOAD),
            new Row("renewals", "Server CPU while 50 000 locks are held", Metric.SERVER_LOAD),
            new Row("heap-held", "Heap for each held lock", Metric.HEAP),
            new Row("heap-waiting", "Heap for each waiter without a thread", Metric.HEAP),
            new Row("start-cold", "Start of a new JVM until it holds its first lock", Metric.READY),
            new Row(
                    "paused-waiter",
                    "Longest wait for a lock while the next process in the queue is stopped for 4 s",
                    Metric.LONGEST_WAIT));

    private static final List<String> CURVES = List.of("growth-own", "growth-shared", "growth-jvms");

    /** Smaller differences are within the range of the rounds. */
    private static final double NOTICEABLE = 1.05;

    private final Figures figures;
    private final Pages pages;
    private final String details;
    /** Every row in which a peer does better, so that nobody has to search for it. */
    private final StringBuilder behind = new StringBuilder();

    /** @param details the file name of the page with all results */
    Overview(Figures figures, Pages pages, String details) {
        this.figures = figures;
        this.pages = pages;
        this.details = details;
    }

    /** Whether the page shows results of this work, perhaps with added latency, or this curve. */
    public static boolean includes(String id) {
        String work = id.replaceFirst("[+].*", "");
        return CURVES.contains(id)
                || Stream.of(RATES, COSTS)
                        .flatMap(List::stream)
                        .anyMatch(row -> row.work().equals(work));
    }

    /** Whether the page shows the results of this contender. */
    public static boolean includes(String work, String contender) {
        // Renewals take a minute for each library, so a quick run measures those of Holdfast only.
        return includes(work) && LIBRARIES.stream().anyMatch(each -> isOf(each, contender)) && !work.equals("renewals");
    }

    /** Whether a contender is this library, perhaps with options that its name tells behind a comma. */
    private static boolean isOf(Subject library, String contender) {
        return contender.equals(library.title()) || contender.startsWith(library.title() + ", ");
    }

    String text() {
        StringBuilder text = new StringBuilder("""
                # Performance

                Every number on this page was measured by `%s`, which also writes the page.
                The libraries take turns on one server; each number is the median of several rounds.
                The [details](%s) have all results, and the command that repeats a single row.

                - Hardware: %s
                - Versions: %s
                - Run: %s
                """.formatted(
                        figures.facts().getOrDefault("command", "./demo bench"),
                        details,
                        facts("processors", "memory", "system"),
                        facts("versions", "server", "Java"),
                        facts("date", "duration", "rounds")));
        String note = facts("note");
        if (!note.isEmpty()) text.append("- Note: " + note + "\n");
        text.append("""

                ## Throughput and latency

                Operations per second, and in brackets the 99th percentile of the time that one takes, in ms.
                Bare Lettuce is the baseline: plain commands without a queue, fencing or renewal. \
                Empty cells: the library has no such operation, or was not measured.

                """);
        text.append(table(RATES, ""));
        String delay = delay();
        if (!delay.isEmpty()) {
            text.append("\n## The same with " + delay + " added to each round trip\n\n");
            text.append(table(RATES, "+" + delay));
        }
        text.append(growth());
        text.append("\n## CPU, memory, start-up and a stopped process\n\n").append(table(COSTS, ""));
        if (!behind.isEmpty())
            text.append("\n## Where Holdfast is behind\n\n")
                    .append(behind)
                    .append(
                            "\nDifferences below 5 % are not listed. [What the guarantees cost](internals.md#what-the-guarantees-cost) explains some rows.\n");
        return text.toString();
    }

    private String facts(String... names) {
        return Stream.of(names)
                .map(figures.facts()::get)
                .filter(Objects::nonNull)
                .collect(Collectors.joining("; "));
    }

    /** The smallest added latency of the run, or nothing; larger ones are among the details. */
    private String delay() {
        return figures.works().stream()
                .filter(work -> work.id().contains("+"))
                .findFirst()
                .map(work -> work.id().replaceFirst(".*[+]", ""))
                .orElse("");
    }

    /** @param added the end of the ids of works with added latency: {@code +0.5 ms} */
    private Table table(List<Row> rows, String added) {
        Table table = new Table("", LIBRARIES.stream().map(Overview::title));
        for (Row row : rows) {
            figures.work(row.work() + added).ifPresent(work -> {
                String link = "[" + row.words() + "](" + details + "#" + anchor(work.id()) + ")";
                table.row(link, LIBRARIES.stream().map(library -> cell(row, result(work, library))));
                String ahead = PEERS.stream()
                        .map(peer -> distance(work, peer, row.metric()))
                        .filter(distance -> !distance.isEmpty())
                        .collect(Collectors.joining(", "));
                String condition = added.replaceFirst("[+](.*)", ", with $1 added");
                if (!ahead.isEmpty()) behind.append("- " + row.words() + condition + ": " + ahead + "\n");
            });
        }
        return table;
    }

    private static String title(Subject library) {
        return library == SPRING ? "Spring Integration" : library.title();
    }

    /** The anchor of a heading, as GitHub and other viewers form it. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\d_ -]", "")
                .replace(' ', '-');
    }

    private static String cell(Row row, Sample result) {
        String text = result.text(row.metric());
        if (text.isEmpty()) return "";
        if (row.metric() != Metric.THROUGHPUT) return text + " " + row.metric().unit();
        double p99 = result.get(Metric.P99);
        return Double.isNaN(p99) || row.work().equals(UNTIMED) ? text : text + " (" + Numbers.brief(p99 / 1e3) + ")";
    }

    private static Sample result(WorkFigures work, Subject library) {
        return work.contenders().entrySet().stream()
                .filter(contender -> isOf(library, contender.getKey()))
                .findFirst()
                .map(Map.Entry::getValue)
                .orElseGet(Sample::new);
    }

    /** How far Holdfast is behind this library, in words; nothing if it is not. */
    private static String distance(WorkFigures work, Subject peer, Metric metric) {
        double ours = result(work, HOLDFAST).get(metric);
        double theirs = result(work, peer).get(metric);
        boolean isRate = metric == Metric.THROUGHPUT;
        double times = isRate ? theirs / ours : ours / theirs;
        // Not a number if one of them was not measured.
        if (Double.isNaN(times) || times < NOTICEABLE) return "";
        String words;
        if (isRate) words = String.format(Locale.ROOT, "%.0f %% slower than ", 100 - 100 / times);
        else if (times < 2) words = String.format(Locale.ROOT, "%.0f %% more than ", 100 * (times - 1));
        else words = Numbers.brief(times) + " times as much as ";
        return words + title(peer);
    }

    /** Four plots, two in a row. */
    private String growth() {
        List<String> images = new ArrayList<>();
        for (CurveFigures curve : figures.curves()) {
            if (!CURVES.contains(curve.id())) continue;
            images.add(pages.show(curve, Metric.THROUGHPUT));
            if (curve.id().equals("growth-jvms")) images.add(pages.show(curve, Metric.P99));
        }
        images.removeIf(String::isEmpty);
        if (images.isEmpty()) return "";
        if (images.size() % 2 == 1) images.add("");
        StringBuilder text = new StringBuilder("\n## More threads, more JVMs\n\n| | |\n| --- | --- |\n");
        for (int image = 0; image < images.size(); image += 2) {
            text.append("| " + images.get(image) + " | " + images.get(image + 1) + " |\n");
        }
        return text.toString();
    }
}
