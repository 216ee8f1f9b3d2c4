package dev.holdfast.examples.check.judge;

import java.util.List;

/**
 * What a check found.
 *
 * @param text one line with the figures
 * @param details what else has to be said, a line each
 * @param at when the first fault was certain, in microseconds; 0 if there is none
 */
public record Finding(Check check, Verdict verdict, String text, List<String> details, long at) {

    /** From the best to the worst. */
    public enum Verdict {
        /** What is promised was seen. */
        HELD("passed"),
        /** It was broken where the guarantees say that it can be. */
        EXCEPTION("passed, with a documented exception"),
        /** Nothing in the history shows it. */
        UNKNOWN("inconclusive"),
        BROKEN("failed");

        private final String text;

        Verdict(String text) {
            this.text = text;
        }

        /** For people. */
        public String text() {
            return text;
        }
    }

    public Finding {
        details = List.copyOf(details);
    }
}
