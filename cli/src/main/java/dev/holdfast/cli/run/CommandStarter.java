package dev.holdfast.cli.run;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Starts the command as a child of this process, with its standard streams. */
interface CommandStarter {

    /**
     * A command that was started.
     *
     * @param exit completes with its exit code, or with 128 and the number of the signal that ended it
     */
    record Child(long pid, CompletableFuture<Integer> exit) {}

    /** Returns a new family with the marks that the command will have. */
    ProcessFamily family();

    /**
     * Starts the command.
     *
     * @param variables what to add to the caller's environment
     * @throws dev.holdfast.cli.Failure if it cannot be executed
     */
    Child start(List<String> words, Map<String, String> variables);
}
