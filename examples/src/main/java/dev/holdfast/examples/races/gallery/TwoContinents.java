package dev.holdfast.examples.races.gallery;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.region.RegionalCounter;
import dev.holdfast.rig.LocalRedis;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Likes of a picture, counted in Europe and in America, each with a Redis of its own. Every other JVM is in America. The link
 * between the continents is bad: of eight messages one is lost, and of another one the answer.
 */
@Card(
        name = "two-continents",
        title = "likes counted on two continents over an unreliable link",
        trouble = "When a reply is lost, the retry counts the like twice on the other continent.",
        cure = "Each region counts its own likes and replicates its totals (a CRDT), so retries are idempotent.")
@SuppressWarnings("NullAway") // open() sets the fields before the race uses them
final class TwoContinents implements Race {

    private static final String LIKES = "likes";

    /** After so many likes a thread has the continents tell each other their sums. */
    private static final int EXCHANGE = 50;

    /** Thrown in place of an answer: nobody knows whether the message has arrived. */
    private static final class NoAnswerException extends IOException {

        private static final long serialVersionUID = 1L;
    }

    private final AtomicInteger messages = new AtomicInteger();
    private @Nullable LocalRedis server;
    private @Nullable Holdfast america;
    private @Nullable Holdfast home;
    private @Nullable Holdfast away;
    private @Nullable RegionalCounter likesAtHome;
    private @Nullable RegionalCounter likesAway;

    @Override
    public void prepare(Place here) {
        server = LocalRedis.start();
        america = Holdfast.connect(server.uri());
        here.publish("address", server.uri());
    }

    @Override
    public void open(Place here) {
        america = Holdfast.connect(here.find("address"));
        boolean inAmerica = here.worker() % 2 == 0;
        home = inAmerica ? america : here.holdfast();
        away = inAmerica ? here.holdfast() : america;
        likesAtHome = home.regional(here.name(LIKES), inAmerica ? "america" : "europe");
        likesAway = away.regional(here.name(LIKES), inAmerica ? "europe" : "america");
    }

    @Override
    public void naive(Place here) throws InterruptedException {
        home.counter(here.name(LIKES)).increment();
        here.gap();
        // naive: retried until acknowledged
        send(() -> away.counter(here.name(LIKES)).increment());
    }

    @Override
    public void remedy(Place here) {
        likesAtHome.increment();
        if (here.attempt() % EXCHANGE == 0) {
            // remedy: retried until acknowledged, and no like counts twice
            send(() -> likesAtHome.exchange(likesAway));
        }
    }

    /** Sends a message over the link, again and again until there is an answer. */
    private void send(Runnable message) {
        while (true) {
            try {
                sendOnce(message);
                return;
            } catch (NoAnswerException lost) {
                // once more
            }
        }
    }

    private void sendOnce(Runnable message) throws NoAnswerException {
        int number = messages.incrementAndGet() % 8;
        if (number == 3) {
            throw new NoAnswerException();
        }
        message.run();
        if (number == 6) {
            throw new NoAnswerException();
        }
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        // One of the two counters is empty: it is the other code's.
        String name = here.name(LIKES);
        return verdict(
                done.attempts(),
                here.holdfast().counter(name).get()
                        + here.holdfast().regional(name, "europe").get().value(),
                america.counter(name).get()
                        + america.regional(name, "america").get().value());
    }

    /** Both continents should know of all likes. */
    static Verdict verdict(long likes, long inEurope, long inAmerica) {
        return new Verdict(
                Math.abs(likes - inEurope) + Math.abs(likes - inAmerica),
                Math.min(inEurope, inAmerica),
                "Europe counts " + inEurope + " likes and America " + inAmerica);
    }

    /** What was counted since the last exchange is told now. */
    @Override
    public void close() {
        if (likesAtHome != null) {
            send(() -> likesAtHome.exchange(likesAway));
        }
        if (america != null) {
            america.close();
        }
        if (server != null) {
            server.close();
        }
    }
}
