package dev.holdfast.spring;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** Collects the mistakes that stop the start, so that one message names all of them. Thread-safe. */
final class Mistakes {

    private final Queue<GuardException> found = new ConcurrentLinkedQueue<>();

    void add(String message) {
        found.add(new GuardException(message));
    }

    /** Runs a check, and keeps its refusal. */
    void collect(Runnable check) {
        try {
            check.run();
        } catch (GuardException e) {
            found.add(e);
        }
    }

    /** @throws GuardException with a line for each mistake, if there is one */
    void refuse() {
        GuardException first = found.peek();
        if (first == null) return;
        String message = found.stream()
                .flatMap(each -> String.valueOf(each.getMessage()).lines())
                .distinct()
                .sorted()
                .collect(Collectors.joining("\n"));
        throw first.getCause() instanceof IllegalArgumentException reason
                ? new GuardException(message, reason)
                : new GuardException(message);
    }
}
