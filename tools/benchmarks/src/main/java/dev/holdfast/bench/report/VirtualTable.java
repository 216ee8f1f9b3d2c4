package dev.holdfast.bench.report;

import static dev.holdfast.bench.subject.Subject.HOLDFAST;

import dev.holdfast.bench.report.Figures.WorkFigures;
import dev.holdfast.bench.subject.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The benchmarks on virtual threads, and their table on the performance page: a row for each use, a column for each load. */
public final class VirtualTable {

    private static final List<Use> USES = List.of(Use.LOCK, Use.SEMAPHORE, Use.COUNTER);
    private static final List<Integer> CALLERS = List.of(1, 200, 10_000);

    /**
     * One benchmark.
     *
     * @param shared whether all callers use one name
     */
    public record Cell(Use use, boolean shared, int callers) {

        /** Such as {@code virtual-lock-own-200}. */
        public String id() {
            return "virtual-" + use.name().toLowerCase(Locale.ROOT) + (shared ? "-one-" : "-own-") + callers;
        }

        public String title() {
            return row() + ", " + Numbers.whole(callers) + (callers == 1 ? " virtual thread" : " virtual threads");
        }

        private String row() {
            String what = switch (use) {
                case LOCK -> "Lock";
                case SEMAPHORE -> "Permit";
                default -> "Increment";
            };
            return what + (shared ? ", one name" : ", separate names");
        }
    }

    private VirtualTable() {}

    /** All benchmarks. A single caller shares its name with nobody. */
    public static List<Cell> cells() {
        return rows().flatMap(List::stream)
                .filter(cell -> !cell.shared() || cell.callers() > 1)
                .toList();
    }

    private static Stream<List<Cell>> rows() {
        List<List<Cell>> rows = new ArrayList<>();
        for (Use use : USES)
            for (boolean shared : List.of(false, true))
                rows.add(CALLERS.stream()
                        .map(callers -> new Cell(use, shared, callers))
                        .toList());
        return rows.stream();
    }

    /** The table with its introduction; empty if none of its benchmarks was measured. */
    static String text(Figures figures) {
        if (cells().stream().allMatch(cell -> figures.work(cell.id()).isEmpty())) return "";
        Table table = new Table("virtual threads", CALLERS.stream().map(Numbers::whole));
        rows().forEach(row -> table.row(
                row.getFirst().row(),
                row.stream()
                        .map(cell -> figures.work(cell.id())
                                .map(VirtualTable::rateAndRatio)
                                .orElse(""))));
        return "\nThe next table shows Holdfast's operations per second on virtual threads, and in brackets the multiple of"
                + " Redisson's rate.\n\n" + table;
    }

    private static String rateAndRatio(WorkFigures work) {
        double rate =
                work.contenders().getOrDefault(HOLDFAST.title(), new Sample()).get(Metric.THROUGHPUT);
        double ratio =
                work.ratios().isEmpty() ? Double.NaN : work.ratios().getFirst().median();
        return Numbers.brief(rate) + " (" + Numbers.brief(ratio) + ")";
    }
}
