package dev.holdfast.examples;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.id.IdOptions;
import dev.holdfast.counter.id.IdSequence;
import java.io.PrintStream;

/**
 * Numbers that are unique across all JVMs: consecutive ticket numbers, and ids that do not need a round trip each. A
 * number leaves a gap if its reply is lost for good, or if the work that took it fails.
 * The only argument is the address of Redis.
 */
public final class IdsExample {

    private IdsExample() {}

    public static void main(String[] args) {
        run(args.length == 0 ? "redis://localhost:6379" : args[0], System.out);
    }

    static void run(String redis, PrintStream out) {
        try (Holdfast holdfast = Holdfast.connect(redis)) {
            IdSequence tickets = IdSequence.on(holdfast.counters(), "tickets", IdOptions.strict());
            for (int i = 0; i < 3; i++) out.println("ticket " + tickets.next());

            // One round trip reserves some thousand ids. Ids that a process does not use are never given to another
            // one.
            IdSequence events = holdfast.ids("events");
            long first = events.next();
            long last = first;
            for (int i = 0; i < 1_000; i++) last = events.next();
            out.println("a thousand ids later: larger by " + (last - first));
        }
    }
}
