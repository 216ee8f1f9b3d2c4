package dev.holdfast.bench.report;

import dev.holdfast.bench.report.Figures.CurveFigures;
import dev.holdfast.bench.report.Figures.WorkFigures;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The second page: all results of a run, with the command that repeats each of them. */
record DetailsPage(Figures figures, Pages pages) {

    /** @param overview the file name of the first page */
    String text(String overview) {
        StringBuilder text = new StringBuilder("""
                # Performance in detail

                All results of the run behind the [overview](%s), written by `./demo bench`. \
                Each section names the command that repeats it.
                Numbers are medians over the rounds, and latency percentiles are those of all rounds together: a p99 needs \
                1 000 samples, a p99.9 10 000.
                The libraries take turns within each round, \
                and ratios are taken round by round, with the smallest \
                and the largest in brackets.

                """.formatted(overview));
        figures.facts().forEach((fact, value) -> text.append("- " + fact + ": " + value + "\n"));
        text.append("\n## Targets and ratios\n\n").append(ratios());
        figures.failures().forEach(failure -> text.append("\nNot measured: " + failure + "\n"));
        groups().forEach((group, works) -> {
            text.append("\n## " + group + "\n").append(paragraph(pages.show(group, Plot.bars(works))));
            works.forEach(work -> text.append(section(work)));
        });
        figures.curves().forEach(curve -> text.append(section(curve)));
        return text.toString();
    }

    private static String paragraph(String image) {
        return image.isEmpty() ? "" : "\n" + image + "\n";
    }

    private Table ratios() {
        Table table = new Table("benchmark", Stream.of("compared", "value", "target", ""));
        for (WorkFigures work : figures.works()) {
            for (Ratio ratio : work.ratios()) {
                String verdict = ratio.passed() ? ratio.verdict() : "**" + ratio.verdict() + "**";
                table.row(work.id(), Stream.of(ratio.subject(), ratio.value(), ratio.target(), verdict));
            }
        }
        return table;
    }

    /** The works whose ids begin with the same word and have the same added latency: {@code read, +0.5 ms}. */
    private Map<String, List<WorkFigures>> groups() {
        return figures.works().stream()
                .collect(Collectors.groupingBy(
                        work -> work.id().replaceFirst("^([^-+]*)[^+]*", "$1").replace("+", ", +"),
                        LinkedHashMap::new,
                        Collectors.toList()));
    }

    private static String section(WorkFigures work) {
        String calls = work.contenders().entrySet().stream()
                .filter(contender -> !contender.getValue().calls().isEmpty())
                .map(contender -> "- " + contender.getKey() + ": " + calls(contender.getValue()) + "\n")
                .collect(Collectors.joining());
        if (!calls.isEmpty()) {
            calls = "\nCommands that the server executed per operation, including those inside scripts:\n" + calls;
        }
        // read+0.5 ms is the work read with another option.
        String command = work.id().replace("+", " --delay ").replace(" ms", "");
        return "\n### " + work.id() + "\n\n" + work.title() + ". `./demo bench --only " + command + "`\n\n"
                + table("", work.contenders()) + calls;
    }

    private static String calls(Sample contender) {
        return contender.calls().entrySet().stream()
                .map(call -> Numbers.brief(call.getValue()) + " " + call.getKey())
                .collect(Collectors.joining(", "));
    }

    private static Table table(String head, Map<String, Sample> rows) {
        Table table = new Table(head, Stream.of(Metric.values()).map(Metric::label));
        rows.forEach((name, row) -> table.row(name, Stream.of(Metric.values()).map(row::text)));
        return table;
    }

    private String section(CurveFigures curve) {
        StringBuilder text =
                new StringBuilder("\n## " + curve.title() + "\n\n`./demo bench --only " + curve.id() + "`\n");
        for (Metric metric : List.of(
                Metric.THROUGHPUT, Metric.CLIENT_CPU, Metric.SERVER_CPU, Metric.COMMAND_RATE, Metric.PER_HOLD)) {
            text.append(paragraph(pages.show(curve, metric)));
        }
        Map<String, Sample> rows = new LinkedHashMap<>();
        curve.points()
                .forEach((point, contenders) -> contenders.forEach(
                        (name, contender) -> rows.put(name + ", " + Numbers.whole(point), contender)));
        if (!rows.isEmpty()) text.append('\n').append(table(curve.axis(), rows));
        return text.toString();
    }
}
