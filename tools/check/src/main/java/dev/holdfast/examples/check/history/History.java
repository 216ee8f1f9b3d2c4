package dev.holdfast.examples.check.history;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All that was written down in a run, in the order of its time. */
public record History(List<Event> events) {

    /** The end of the names of its files. */
    public static final String FILES = ".tsv";

    /** The subfolder with the histories of the mild phase. */
    public static final String MILD = "mild";

    private static final String FORMAT = """
            The history of each process: one event per line, with tab-separated columns.

              time     microseconds since the run began, on the monotonic clock that all processes share
              who      2.5 is thread 5 of client 2; resource is the protected resource; run is the fault injector
              what     the event type, see below
              name     of the lock or counter. Before the slash: holdfast, or the name of a deliberately broken implementation
              number   0 if there is none
              text     may be empty

            Times are bounds, not instants. A lock was granted between "asks" and "gets". Its holder was in the critical
            section from "gets" to "leaves". The folder "mild" has the histories of the mild phase, where "plain" is a SET NX PX lock.

            To recheck all files in a directory: ./demo check --judge DIR

            """;

    public History {
        events = events.stream().sorted(Comparator.comparingLong(Event::at)).toList();
    }

    /** Describes the format, for whoever finds the files. */
    public static String format() {
        return FORMAT
                + Stream.of(What.values())
                        .map(what -> "  %-10s %s%n".formatted(what, what.text()))
                        .collect(Collectors.joining());
    }

    /**
     * Reads all histories in a folder.
     *
     * @throws IOException if a file cannot be read; the message names the file and the line
     */
    public static History read(Path directory) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(file -> file.toString().endsWith(FILES)).sorted().toList();
        }
        List<Event> events = new ArrayList<>();
        for (Path file : files) {
            read(file, events);
        }
        return new History(events);
    }

    private static void read(Path file, List<Event> events) throws IOException {
        String text = Files.readString(file, StandardCharsets.UTF_8);
        // A killed client may leave half a line.
        List<String> lines =
                text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                events.add(Event.parse(lines.get(i)));
            } catch (IllegalArgumentException wrong) {
                throw new IOException(file + " line " + (i + 1) + ": " + wrong.getMessage(), wrong);
            }
        }
    }

    /** The settings of the run. */
    public Map<String, String> facts() {
        Map<String, String> facts = new LinkedHashMap<>();
        of(What.FACT).forEach(fact -> facts.put(fact.name(), fact.text()));
        return facts;
    }

    /**
     * One of the settings.
     *
     * @throws IllegalArgumentException if the history does not have it
     */
    public String fact(String name) {
        String value = facts().get(name);
        if (value == null) {
            throw new IllegalArgumentException("the history does not record its " + name);
        }
        return value;
    }

    public List<Event> of(What what) {
        return events.stream().filter(event -> event.what() == what).toList();
    }

    /** What was written down about one of the locks and counters that were put to the test. */
    public List<Event> about(String subject) {
        return events.stream().filter(event -> event.subject().equals(subject)).toList();
    }

    /** When the run ended, in microseconds. */
    public long end() {
        return events.isEmpty() ? 0 : events.get(events.size() - 1).at();
    }
}
