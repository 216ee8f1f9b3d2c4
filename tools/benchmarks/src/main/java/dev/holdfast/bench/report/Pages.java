package dev.holdfast.bench.report;

import dev.holdfast.bench.report.Figures.CurveFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The report of a run: {@code performance.md} with the overview, {@code performance-details.md} with everything, and a
 * directory {@code performance} with the plots and the figures.
 */
public final class Pages {

    private final Path page;
    private final String directory;
    private final Map<String, String> files = new HashMap<>();

    private Pages(Path page) {
        this.page = page.toAbsolutePath();
        directory = page.getFileName().toString().replaceFirst("\\.[^.]*$", "");
    }

    /**
     * Writes all files.
     *
     * @param page the overview; the names of the other files follow from it
     */
    public static void write(Figures figures, Path page) throws IOException {
        Pages pages = new Pages(page);
        String details = new DetailsPage(figures, pages).text(page.getFileName().toString());
        pages.files.put(pages.directory + "-details.md", details);
        pages.writeWithOverview(figures);
    }

    /** Writes only what belongs in the manual: the overview, its plots and the figures. */
    public static void writeOverview(Figures figures, Path page) throws IOException {
        new Pages(page).writeWithOverview(figures);
    }

    private void writeWithOverview(Figures figures) throws IOException {
        Files.createDirectories(page.resolveSibling(directory));
        figures.write(page.resolveSibling(directory).resolve("figures.json"));
        files.put(page.getFileName().toString(), new Overview(figures, this).text());
        for (Map.Entry<String, String> each : files.entrySet()) {
            Files.writeString(page.resolveSibling(each.getKey()), each.getValue());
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
