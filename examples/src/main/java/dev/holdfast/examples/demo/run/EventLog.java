package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.run.LiveState.Event;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Every fault, and the newest events of each other kind. Guarded by the lock of {@link RunState}. */
final class EventLog {

    private static final int NEWEST = 20;

    /** The kinds of which older events are dropped, with their names. */
    private static final Map<String, String> LIMITED = Map.of(
            "loss", "lost lease",
            "refused", "rejected write",
            "trouble", "worker error",
            "info", "order restart");

    private final Map<String, Deque<Event>> byKind = new TreeMap<>();
    private final Map<String, Long> dropped = new TreeMap<>();
    private long number;

    /** @param at is rounded here, so that the terminal and the page print the same digits */
    void add(double at, String kind, String text, @Nullable String account) {
        Deque<Event> events = byKind.computeIfAbsent(kind, _ -> new ArrayDeque<>());
        String line = text.replaceAll("\\s*\\R\\s*", " ");
        events.add(new Event(++number, Math.round(at * 100) / 100.0, kind, line, account));
        String name = LIMITED.get(kind);
        if (name != null && events.size() > NEWEST) {
            events.removeFirst();
            dropped.merge(name, 1L, Long::sum);
        }
    }

    /** Oldest first. */
    List<Event> events() {
        return byKind.values().stream()
                .flatMap(Deque::stream)
                .sorted(Comparator.comparingLong(Event::number))
                .toList();
    }

    /** Says what was dropped; empty if nothing was. */
    String omitted() {
        if (dropped.isEmpty()) return "";
        return dropped.entrySet().stream()
                .map(kind -> Text.count(kind.getValue(), "earlier " + kind.getKey()))
                .collect(Collectors.joining(", ", "Omitted: ", ". Every kill, pause and resume is listed."));
    }
}
