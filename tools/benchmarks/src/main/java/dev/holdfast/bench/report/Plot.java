package dev.holdfast.bench.report;

import dev.holdfast.bench.report.Figures.CurveFigures;
import dev.holdfast.bench.report.Figures.WorkFigures;
import dev.holdfast.bench.subject.Subject;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** A chart with logarithmic scales, as SVG that is readable on light and dark pages. */
final class Plot {

    private static final String[] COLOURS = {
        "#7f7f7f", "#000000", "#d62728", "#2ca02c", "#bcbd22", "#9467bd", "#1f77b4", "#17becf", "#8c564b", "#e377c2",
        "#ff7f0e"
    };

    /** What bars show: the first of these that was measured. */
    private static final List<Metric> BARS =
            List.of(Metric.THROUGHPUT, Metric.READY, Metric.HEAP, Metric.CLIENT_LOAD, Metric.LONGEST_WAIT);

    private final StringBuilder shapes = new StringBuilder();

    private Plot(double height) {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 720 %.0f' width='720' height='%.0f' "
                        + "font-family='sans-serif' font-size='12'>",
                height, height);
        add("<rect width='100%%' height='100%%' fill='white'/>");
    }

    /** A scale from one power of ten to another. */
    private record Scale(double min, double max, double from, double to) {

        /** The scale that fits all of these values, which are above zero. */
        static Scale of(Collection<Double> values, double from, double to) {
            double min = Math.pow(10, Math.floor(Math.log10(Collections.min(values))));
            double max = Math.pow(10, Math.ceil(Math.log10(Collections.max(values))));
            return new Scale(min, max > min ? max : min * 10, from, to);
        }

        double at(double value) {
            return from + (to - from) * Math.log10(value / min) / Math.log10(max / min);
        }

        DoubleStream powers() {
            return DoubleStream.iterate(min, power -> power <= max * 1.001, power -> power * 10);
        }
    }

    /** A bar for each contender of these works: the throughput, or what they measure instead. Empty if there is none. */
    static String bars(List<WorkFigures> works) {
        for (Metric metric : BARS) {
            Map<String, Map<String, Double>> bars = new LinkedHashMap<>();
            for (WorkFigures work : works) {
                work.contenders().forEach((name, contender) -> {
                    if (contender.get(metric) > 0) add(bars, work.id(), name, contender.get(metric));
                });
            }
            if (!bars.isEmpty()) return bars(metric, bars);
        }
        return "";
    }

    private static <K> void add(Map<String, Map<K, Double>> values, String group, K key, double value) {
        values.computeIfAbsent(group, first -> new LinkedHashMap<>()).put(key, value);
    }

    /** The scale that fits all of these values. */
    private static <K> Scale scale(Map<String, Map<K, Double>> values, double from, double to) {
        return Scale.of(
                values.values().stream()
                        .flatMap(group -> group.values().stream())
                        .toList(),
                from,
                to);
    }

    /** @param works their values, by contender */
    private static String bars(Metric metric, Map<String, Map<String, Double>> works) {
        double left = 190;
        double row = 18;
        double head = 26;
        int bars = works.values().stream().mapToInt(Map::size).sum();
        Scale scale = scale(works, left, 640);
        Plot plot = new Plot(head + works.size() * head + bars * row + 10)
                .text(10, 16, "start", metric.label() + ", logarithmic scale");
        double y = head;
        for (Map.Entry<String, Map<String, Double>> work : works.entrySet()) {
            plot.text(10, y + 18, "start", work.getKey());
            y += head;
            for (Map.Entry<String, Double> bar : work.getValue().entrySet()) {
                String name = bar.getKey();
                double end = Math.max(scale.at(bar.getValue()), left + 2);
                plot.text(left - 6, y + 12, "end", name)
                        .add(
                                "<rect x='%.1f' y='%.1f' width='%.1f' height='%.1f' fill='%s'/>",
                                left, y + 2, end - left, row - 4, colour(name))
                        .text(end + 4, y + 12, "start", Numbers.brief(bar.getValue()));
                y += row;
            }
        }
        return plot.toString();
    }

    /** A line for each contender over the growing parameter. Empty if the metric was not measured. */
    static String lines(CurveFigures curve, Metric metric) {
        Map<String, Map<Integer, Double>> lines = new LinkedHashMap<>();
        curve.points()
                .forEach((point, contenders) -> contenders.forEach((name, contender) -> {
                    // Zero has no place on the scale; what was not measured is not a number.
                    double value = Math.max(contender.get(metric), 1e-3);
                    if (value > 0) add(lines, name, point, value);
                }));
        if (lines.isEmpty()) return "";
        double left = 80;
        double right = 540;
        double top = 40;
        double bottom = 310;
        Scale x = Scale.of(
                curve.points().keySet().stream().map(Integer::doubleValue).toList(), left, right);
        Scale y = scale(lines, bottom, top);
        Plot plot = new Plot(360).text(left, 20, "start", curve.title() + ": " + metric.label());
        x.powers()
                .forEach(power -> plot.line(x.at(power), top, x.at(power), bottom, "#dddddd", 1)
                        .text(x.at(power), bottom + 16, "middle", Numbers.whole(power)));
        y.powers()
                .forEach(power -> plot.line(left, y.at(power), right, y.at(power), "#dddddd", 1)
                        .text(left - 6, y.at(power) + 4, "end", Numbers.whole(power)));
        plot.text((left + right) / 2, bottom + 36, "middle", curve.axis());
        double legend = top;
        for (Map.Entry<String, Map<Integer, Double>> line : lines.entrySet()) {
            String colour = colour(line.getKey());
            double[] across =
                    line.getValue().keySet().stream().mapToDouble(x::at).toArray();
            double[] down = line.getValue().values().stream().mapToDouble(y::at).toArray();
            for (int point = 0; point < across.length; point++) {
                if (point > 0) plot.line(across[point - 1], down[point - 1], across[point], down[point], colour, 2);
                plot.add("<circle cx='%.1f' cy='%.1f' r='3' fill='%s'/>", across[point], down[point], colour);
            }
            plot.line(right + 15, legend, right + 35, legend, colour, 2)
                    .text(right + 40, legend + 4, "start", line.getKey());
            legend += 20;
        }
        return plot.toString();
    }

    /** The colour of a contender, the same in all plots. All contenders behind the first ones share the last two colours. */
    private static String colour(String contender) {
        int number = Stream.of(Subject.values()).map(Subject::title).toList().indexOf(contender);
        boolean hasItsOwn = number >= 0 && number < COLOURS.length;
        return COLOURS[hasItsOwn ? number : COLOURS.length - 1 - Math.floorMod(contender.hashCode(), 2)];
    }

    private Plot line(double x1, double y1, double x2, double y2, String colour, double thickness) {
        return add(
                "<line x1='%.1f' y1='%.1f' x2='%.1f' y2='%.1f' stroke='%s' stroke-width='%.1f'/>",
                x1, y1, x2, y2, colour, thickness);
    }

    /** @param anchor start, middle or end */
    private Plot text(double x, double y, String anchor, String text) {
        String safe = text.replace("&", "&amp;").replace("<", "&lt;");
        return add("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, safe);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency of this project.
    private Plot add(String shape, Object... values) {
        shapes.append(String.format(Locale.ROOT, shape, values)).append('\n');
        return this;
    }

    @Override
    public String toString() {
        return shapes + "</svg>\n";
    }
}
