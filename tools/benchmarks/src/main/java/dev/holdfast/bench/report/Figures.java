package dev.holdfast.bench.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import dev.holdfast.bench.subject.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The results of a run. They are stored beside the pages, so that the pages can be written again without another run.
 *
 * @param facts machine, versions and settings
 * @param works the results in the order of the report
 * @param failures what could not be measured, and why
 */
public record Figures(
        Map<String, String> facts, List<WorkFigures> works, List<CurveFigures> curves, List<String> failures) {

    private static final Gson GSON = new GsonBuilder()
            .serializeSpecialFloatingPointValues()
            .disableHtmlEscaping()
            .create();

    /** A run of which nothing is measured yet. */
    public Figures() {
        this(new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /**
     * The results of one work.
     *
     * @param contenders the medians by name
     */
    public record WorkFigures(String id, String title, Map<String, Sample> contenders, List<Ratio> ratios) {

        /** Sums up {@code rounds}, the results of each contender. */
        public static WorkFigures of(
                String id, String title, Map<String, List<Sample>> rounds, List<Expectation> expectations) {
            Map<String, Sample> medians = new LinkedHashMap<>();
            rounds.forEach((name, samples) -> medians.put(name, Sample.median(samples)));
            return new WorkFigures(
                    id,
                    title,
                    medians,
                    expectations.stream().map(each -> Ratio.of(each, rounds)).toList());
        }
    }

    /**
     * The results of a work with a growing parameter.
     *
     * @param axis the name of the parameter
     * @param points by its value, and then by contender
     */
    public record CurveFigures(String id, String title, String axis, Map<Integer, Map<String, Sample>> points) {}

    /**
     * Reads the results of an earlier run.
     *
     * @throws IOException if the file cannot be read, or has other content
     */
    public static Figures read(Path file) throws IOException {
        try {
            // Earlier builds stored Spring's default mode under another name.
            String json = Files.readString(file).replace("Spring (spin)", Subject.SPRING_SPIN.title());
            Figures figures = GSON.fromJson(json, Figures.class);
            if (figures != null && figures.facts != null && figures.works != null) return figures;
        } catch (JsonParseException other) {
            throw new IOException(file + " has no figures of a run: " + other.getMessage(), other);
        }
        throw new IOException(file + " has no figures of a run");
    }

    /** Writes one line for each work, so that changes between two runs can be compared. */
    public void write(Path file) throws IOException {
        Files.writeString(
                file,
                "{\"facts\": " + GSON.toJson(facts) + ",\n\"works\": " + lines(works) + ",\n\"curves\": "
                        + lines(curves) + ",\n\"failures\": " + lines(failures) + "}\n");
    }

    private static String lines(List<?> values) {
        return values.stream().map(GSON::toJson).collect(Collectors.joining(",\n", "[", "]"));
    }

    public void note(String fact, String value) {
        facts.merge(fact, value, (before, another) -> before + "; " + another);
    }

    public Optional<CurveFigures> curve(String id) {
        return curves.stream().filter(curve -> curve.id().equals(id)).findFirst();
    }

    public Optional<WorkFigures> work(String id) {
        return works.stream().filter(work -> work.id().equals(id)).findFirst();
    }
}
