package dev.holdfast.bench.report;

import dev.holdfast.bench.report.Figures.CurveFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The pages about a run: {@code performance.md} with an overview, {@code performance-details.md} with everything, and a
 * directory {@code performance} with the plots and the figures.
 */
public final class Pages {

    private final String directory;
    private final Map<String, String> files = new HashMap<>();

    private Pages(String directory) {
        this.directory = directory;
    }

    /**
     * Writes all files.
     *
     * @param page the first page; the names of the other files follow from it
     */
    public static void write(Figures figures, Path page) throws IOException {
        Path file = page.toAbsolutePath();
        String overview = file.getFileName().toString();
        Pages pages = new Pages(overview.replaceFirst("\\.[^.]*$", ""));
        String details = pages.directory + "-details.md";
        pages.files.put(details, new DetailsPage(figures, pages).text(overview));
        pages.files.put(overview, new Overview(figures, pages, details).text());
        Files.createDirectories(file.resolveSibling(pages.directory));
        figures.write(file.resolveSibling(pages.directory).resolve("figures.json"));
        for (Map.Entry<String, String> each : pages.files.entrySet()) {
            Files.writeString(file.resolveSibling(each.getKey()), each.getValue());
        }
    }

    /** Adds a plot, and returns the Markdown that shows it; nothing if there is no plot. */
    String show(String name, String plot) {
        if (plot.isEmpty()) return "";
        String file = directory + "/" + name.replaceAll("[^a-z0-9]+", "-") + ".svg";
        files.put(file, plot);
        return "![" + name + "](" + file + ")";
    }

    /** The same for a metric of a curve. */
    String show(CurveFigures curve, Metric metric) {
        String name = metric.name().toLowerCase(Locale.ROOT).replace('_', '-');
        return show(curve.id() + "-" + name, Plot.lines(curve, metric));
    }
}
