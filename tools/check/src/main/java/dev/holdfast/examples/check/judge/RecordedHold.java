package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.What;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One request for a lock and what came of it, as the thread saw it. Times are in microseconds. */
final class RecordedHold {

    /** The time of what did not happen. */
    static final long NEVER = Long.MAX_VALUE;

    final String who;
    final String lock;
    final long asked;
    long answered = NEVER;
    long token;
    boolean acquired;

    /** The end of the critical section: the call of {@code release()}, or the last sign of life of a killed thread. */
    long insideUntil;
    /** From here on it certainly held the lock. */
    long from = NEVER;
    /** Until here it certainly held the lock. */
    long to = NEVER;
    /** Its lease said that it was lost. */
    long missed = NEVER;

    long told = NEVER;
    long leaving = NEVER;
    long left = NEVER;
    String outcome = "";

    private RecordedHold(Event asks) {
        who = asks.who();
        lock = asks.name();
        asked = asks.at();
    }

    /** Reads the requests out of the events of one subject. A thread has one at a time. */
    static List<RecordedHold> read(List<Event> events) {
        List<RecordedHold> holds = new ArrayList<>();
        Map<String, RecordedHold> current = new HashMap<>();
        Map<String, RecordedHold> granted = new HashMap<>();
        for (Event event : events) {
            if (event.what() == What.ASKS) {
                RecordedHold asked = new RecordedHold(event);
                holds.add(asked);
                current.put(event.who(), asked);
            }
            // What a thread is told may come when it has gone on to its next request.
            RecordedHold hold = granted.getOrDefault(key(event), current.get(event.who()));
            if (hold != null) {
                hold.add(event);
                if (event.what() == What.GETS) {
                    granted.put(key(event), hold);
                }
            }
        }
        return holds;
    }

    private static String key(Event event) {
        return event.who() + ' ' + event.name() + ' ' + event.number();
    }

    private void add(Event event) {
        if (leaving == NEVER && event.what() != What.TOLD) {
            insideUntil = event.at();
        }
        switch (event.what()) {
            case GETS -> {
                answered = event.at();
                token = event.number();
                acquired = true;
            }
            case FAILS -> answered = event.at();
            case HOLDS -> {
                from = Math.min(from, event.at());
                to = event.at();
            }
            case MISSES -> missed = Math.min(missed, event.at());
            case TOLD -> told = event.at();
            case LEAVES -> leaving = event.at();
            case LEFT -> {
                left = event.at();
                outcome = event.text();
            }
            default -> {}
        }
    }

    /** Whether there is a moment at which it certainly held the lock. */
    boolean held() {
        return from != NEVER;
    }

    /** Whether the thread learned that it had lost the lock. */
    boolean wasLost() {
        return missed != NEVER || told != NEVER || outcome.equals("EXPIRED") || outcome.equals("LOST");
    }

    String client() {
        return who.substring(0, Math.max(who.indexOf('.'), 0));
    }

    @Override
    public String toString() {
        return "client " + who + " with token " + token;
    }
}
