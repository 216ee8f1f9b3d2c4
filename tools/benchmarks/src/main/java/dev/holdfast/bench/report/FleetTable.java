package dev.holdfast.bench.report;

import static dev.holdfast.bench.subject.Subject.HOLDFAST;
import static dev.holdfast.bench.subject.Subject.REDISSON;
import static dev.holdfast.bench.subject.Subject.REDISSON_FAIR;

import dev.holdfast.bench.report.Figures.CurveFigures;
import dev.holdfast.bench.subject.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The overview's section about fleets: commands at every size, and the other costs at the largest. */
final class FleetTable {

    private record Row(String curve, String words, Metric commands, Subject peer) {
        Row(String curve, String words, Metric commands) {
            this(curve, words, commands, REDISSON);
        }
    }

    private static final List<Row> ROWS = List.of(
            new Row("fleet-single-idle", "One server, idle", Metric.COMMAND_RATE),
            new Row("fleet-single-paced", "One server, locking", Metric.COMMAND_RATE),
            new Row("fleet-single-waiting", "One server, waiting", Metric.COMMAND_RATE),
            new Row("fleet-sentinel-idle", "Sentinel, idle", Metric.COMMAND_RATE),
            new Row("fleet-sentinel-paced", "Sentinel, locking", Metric.COMMAND_RATE),
            new Row("fleet-sentinel-waiting", "Sentinel, waiting", Metric.COMMAND_RATE),
            new Row("fleet-cluster-idle", "Cluster, idle", Metric.COMMAND_RATE),
            new Row("fleet-cluster-paced", "Cluster, locking", Metric.COMMAND_RATE),
            new Row("fleet-cluster-waiting", "Cluster, waiting", Metric.COMMAND_RATE),
            new Row("fleet-single-lock", "Per hold: one lock, held for 10 ms", Metric.PER_HOLD),
            new Row("fleet-single-lock", "Per hold, against Redisson (fair)", Metric.PER_HOLD, REDISSON_FAIR));

    private final List<String> behind = new ArrayList<>();
    private final Table table = new Table(
            "",
            Stream.of("Holdfast: commands", "Redisson: commands", "kB/s", "Server CPU, %", "Connections per client"));
    private final Set<Integer> allSizes = new TreeSet<>();

    FleetTable(Figures figures) {
        for (Row row : ROWS) figures.curve(row.curve()).ifPresent(curve -> add(row, curve));
    }

    static boolean includes(String curve) {
        return ROWS.stream().anyMatch(row -> row.curve().equals(curve));
    }

    private void add(Row row, CurveFigures curve) {
        int largest = Collections.max(curve.points().keySet());
        Sample ours = result(curve, largest, HOLDFAST);
        Sample theirs = result(curve, largest, row.peer());
        if (theirs.values().isEmpty()) return;
        Set<Integer> sizes = curve.points().keySet();
        allSizes.addAll(sizes);
        List<String> cells = new ArrayList<>();
        for (Subject library : List.of(HOLDFAST, row.peer())) {
            cells.add(sizes.stream()
                    .map(size -> Numbers.whole(result(curve, size, library).get(row.commands())))
                    .collect(Collectors.joining(" / ")));
        }
        List<String> losses = new ArrayList<>();
        if (sizes.stream()
                .anyMatch(
                        size -> isMore(result(curve, size, HOLDFAST), result(curve, size, row.peer()), row.commands())))
            losses.add("commands");
        for (Metric metric : List.of(Metric.TRAFFIC, Metric.SERVER_LOAD, Metric.CONNECTIONS)) {
            cells.add(Numbers.whole(ours.get(metric)) + " (" + Numbers.whole(theirs.get(metric)) + ")");
            if (isMore(ours, theirs, metric)) losses.add(metric.title().replace("/client", ""));
        }
        table.row(row.words() + failures(HOLDFAST, ours) + failures(row.peer(), theirs), cells.stream());
        if (!losses.isEmpty()) behind.add(row.words() + " (" + String.join(", ", losses) + ")");
    }

    private static String failures(Subject library, Sample result) {
        double errors = result.get(Metric.ERRORS);
        return errors > 0 ? "; " + Numbers.whole(errors) + " calls of " + library.title() + " failed" : "";
    }

    private static boolean isMore(Sample ours, Sample theirs, Metric metric) {
        return ours.get(metric) > Overview.NOTICEABLE * theirs.get(metric);
    }

    private static Sample result(CurveFigures curve, int size, Subject library) {
        return curve.points().getOrDefault(size, Map.of()).getOrDefault(library.title(), new Sample());
    }

    /** The rows in which Redisson costs less, each with what it needs less of. */
    List<String> behind() {
        return behind;
    }

    /** Empty if no fleet was measured. */
    String text() {
        if (allSizes.isEmpty()) return "";
        String commands = allSizes.stream().map(Numbers::whole).collect(Collectors.joining(" / "));
        return """

                ## Fleets

                Commands per second (or per hold) that %s clients send in total, without those inside scripts. \
                The last three columns
                are for the row's largest fleet, with Redisson in brackets. All processes count, less their load without clients: \
                3 servers and 3
                Sentinels, or 3 cluster nodes and their bus. Locking clients (100 at most) each take a lock of their own once a second; \
                waiting clients
                queue for one held lock. Clients share event loops, not connections. Redisson's pools keep 1 idle connection, not 24, \
                to fit `maxclients`.

                %s""".formatted(commands, table);
    }
}
