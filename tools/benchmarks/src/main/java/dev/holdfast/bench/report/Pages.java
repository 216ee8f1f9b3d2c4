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

    /** The manual's page with the main results, relative to {@code docs}. */
    public static final String PERFORMANCE = "reference/performance.md";

    /** The page with the whole overview. The plots and the figures are in a directory of the same name. */
    static final String MEASUREMENTS = "contributing/measurements.md";

    static final String BEGIN = "<!-- ./demo bench: begin -->\n";
    static final String END = "<!-- ./demo bench: end -->\n";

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
        pages.writeWith(figures, new Overview(figures, pages).text());
    }

    /** Rewrites the marked parts of the manual's two pages, and writes the overview's plots and the figures. */
    public static void writeManual(Figures figures, Path docs) throws IOException {
        Pages pages = new Pages(docs.resolve(MEASUREMENTS));
        Path performance = docs.resolve(PERFORMANCE);
        String summary = withPart(performance, new Overview(figures, pages).summary());
        pages.writeWith(figures, withPart(pages.page, new Overview(figures, pages).section()));
        Files.writeString(performance, summary);
    }

    /** The text of the page, with this part between its marks. */
    private static String withPart(Path page, String part) throws IOException {
        String text = Files.readString(page).replace("\r\n", "\n");
        int begin = text.indexOf(BEGIN);
        int end = text.indexOf(END);
        if (begin < 0 || end < begin) throw new IOException(page + " lacks the marks of ./demo bench");
        return text.substring(0, begin) + BEGIN + "\n" + part + "\n" + text.substring(end);
    }

    private void writeWith(Figures figures, String text) throws IOException {
        Files.createDirectories(page.resolveSibling(directory));
        figures.write(page.resolveSibling(directory).resolve("figures.json"));
        files.put(page.getFileName().toString(), text);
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
