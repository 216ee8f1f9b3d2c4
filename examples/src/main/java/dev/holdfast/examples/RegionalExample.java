package dev.holdfast.examples;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.region.RegionalCount;
import dev.holdfast.counter.region.RegionalCounter;
import java.io.PrintStream;
import java.util.Objects;

/**
 * Likes counted in two regions, each with a Redis of its own, that tell each other what they know. Its two arguments are the
 * addresses of Redis in Europe and in America.
 */
public final class RegionalExample {

    private RegionalExample() {}

    public static void main(String[] args) {
        boolean given = args.length == 2;
        run(given ? args[0] : "redis://localhost:6379", given ? args[1] : "redis://localhost:6380", System.out);
    }

    static void run(String europe, String america, PrintStream out) {
        try (Holdfast here = Holdfast.connect(europe);
                Holdfast there = Holdfast.connect(america)) {
            RegionalCounter likes = here.regional("likes:42", "europe");
            RegionalCounter likesThere = there.regional("likes:42", "america");
            likes.add(3);
            likesThere.add(4);
            out.println("before they talk: " + likes.get().value() + " and "
                    + likesThere.get().value());
            likes.exchange(likesThere);
            likes.exchange(likesThere); // once more, as after a lost answer: nothing counts twice
            RegionalCount known = likesThere.get();
            out.println("afterwards: " + likes.get().value() + " and " + known.value());
            out.println("of these from Europe: "
                    + Objects.requireNonNull(known.regions().get("europe")).value());
        }
    }
}
