package dev.holdfast.examples.races.gallery;

import dev.holdfast.examples.remedies.CausalInbox;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A chat: questions travel through Redis and answers through a database. Each thread asks and has its questions answered, and
 * reads the chat of a thread in another JVM. Messages are numbered, so that the newest number tells of all before it.
 */
@Card(
        name = "early-answer",
        title = "a chat over two brokers, where answers overtake their questions",
        trouble =
                "The broker with the answers is faster, and a reader sees an answer to a question that is not there yet.",
        cure = "Causal ordering: each answer references its question and is held back until the question is shown.")
final class EarlyAnswer implements Race {

    /** A message of a chat; answer 5 is that to question 5. */
    record Message(boolean isAnswer, long number) {

        /** What has to be read before it. */
        List<Message> causes() {
            return isAnswer ? List.of(new Message(false, number)) : List.of();
        }
    }

    /** The window in which one thread reads. */
    private static final class Window {

        private final Place reader;
        private final CausalInbox<Message, Message> inbox = new CausalInbox<>(this::show);
        private long questionsReceived;
        private long answersReceived;
        private long questionsShown;

        private Window(Place reader) {
            this.reader = reader;
        }

        private void show(Message message) {
            if (!message.isAnswer) {
                questionsShown = message.number;
            } else {
                reader.tally(message.number > questionsShown ? "early" : "in order");
            }
        }
    }

    private final Map<Integer, Window> windows = new ConcurrentHashMap<>();

    @Override
    public void prepare(Place here) throws SQLException {
        here.sql().update("CREATE TABLE answer(asker VARCHAR(20) PRIMARY KEY, newest BIGINT)");
    }

    @Override
    public void naive(Place here) throws SQLException, InterruptedException {
        Window window = window(here);
        for (Message message : next(here, window)) {
            // naive: shown on arrival
            window.show(message);
        }
    }

    @Override
    public void remedy(Place here) throws SQLException, InterruptedException {
        Window window = window(here);
        for (Message message : next(here, window)) {
            // remedy: shown after its causes
            window.inbox.offer(message, message.causes(), message);
        }
    }

    private Window window(Place here) {
        return windows.computeIfAbsent(here.thread(), thread -> new Window(here));
    }

    /** Asks one question, which is answered at once, and receives what has come from the other chat. */
    private static List<Message> next(Place here, Window window) throws SQLException, InterruptedException {
        String asker = asker(here.worker(), here);
        long question = here.counter(asker).increment();
        here.sql().update("MERGE INTO answer VALUES(?, ?)", asker, question);

        String other = asker(here.worker() % here.workers() + 1, here);
        long questions = here.counter(other).get();
        here.gap();
        long answers = here.sql().number("SELECT newest FROM answer WHERE asker = ?", other);
        List<Message> received = new ArrayList<>();
        while (window.questionsReceived < questions) {
            received.add(new Message(false, ++window.questionsReceived));
        }
        while (window.answersReceived < answers) {
            received.add(new Message(true, ++window.answersReceived));
        }
        return received;
    }

    private static String asker(int worker, Place here) {
        return worker + "-" + here.thread();
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        long early = done.count("early");
        long shown = early + done.count("in order");
        return new Verdict(early, shown, early + " of " + shown + " answers were shown before their questions");
    }
}
