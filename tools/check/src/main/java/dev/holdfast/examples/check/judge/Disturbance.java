package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.What;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Something that was broken on purpose in the run, and for how long.
 *
 * @param number the client that it befell; of a clock, by how many milliseconds it was set
 */
public record Disturbance(Fault fault, long number, long from, long to, String text) {

    /** In the order of their time. One that was never mended lasts until the end. */
    public static List<Disturbance> read(History history) {
        List<Disturbance> all = new ArrayList<>();
        for (Event event : history.events()) {
            if (event.what() == What.BREAKS) {
                Fault fault = Fault.valueOf(event.name().toUpperCase(Locale.ROOT));
                all.add(new Disturbance(fault, event.number(), event.at(), history.end(), event.text()));
            } else if (event.what() == What.MENDS) {
                // They come one after the other.
                Disturbance last = all.remove(all.size() - 1);
                all.add(new Disturbance(last.fault, last.number, last.from, event.at(), event.text()));
            }
        }
        return all;
    }
}
