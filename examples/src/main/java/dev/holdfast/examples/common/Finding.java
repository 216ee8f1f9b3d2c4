package dev.holdfast.examples.common;

import java.io.PrintWriter;
import java.util.List;

/**
 * One line of the verdict.
 *
 * @param text the numbers behind it
 * @param details what else has to be said, a line each
 * @param skipped whether there was nothing to check, which does not fail the run
 */
public record Finding(String name, boolean passed, String text, List<String> details, boolean skipped) {

    public Finding {
        details = List.copyOf(details);
    }

    public Finding(String name, boolean passed, String text) {
        this(name, passed, text, List.of());
    }

    public Finding(String name, boolean passed, String text, List<String> details) {
        this(name, passed, text, details, false);
    }

    /** The check of a fault that could not be injected. */
    public static Finding notInjected(String name, String reason) {
        return new Finding(name, true, "skipped, the fault could not be injected: " + reason, List.of(), true);
    }

    /** Prints it, and below it the details. */
    public void print(PrintWriter out) {
        String result = passed ? "ok  " : "FAIL";
        out.printf("  %s  %-24s %s%n", skipped ? "skip" : result, name, text);
        details.forEach(detail -> out.println("          " + detail));
    }
}
