package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.SetUp;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * What the user chose.
 *
 * @param redis the address of a server that runs already, several for a quorum; empty to start some
 * @param twins what is broken on purpose
 * @param out for the histories
 * @param command to repeat the run, without an address
 */
public record Settings(
        SetUp setUp,
        List<String> redis,
        int clients,
        int threads,
        int seconds,
        long seed,
        Set<Fault> faults,
        List<String> twins,
        Path out,
        String command) {}
