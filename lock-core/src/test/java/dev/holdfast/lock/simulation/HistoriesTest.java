package dev.holdfast.lock.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Shows that a refactoring does not change the engine's behaviour. {@code -Dholdfast.simulation.histories=FILE} writes
 * one line for each seed, with the number of its events and a fingerprint of them, which covers each store call with its
 * arguments and time. Two versions of the engine that behave alike write the same file.
 * {@code -Dholdfast.simulation.seeds=N} sets the number of seeds.
 */
class HistoriesTest {

    private static final long SEEDS = Long.getLong("holdfast.simulation.seeds", 1400);

    @Test
    @EnabledIfSystemProperty(named = "holdfast.simulation.histories", matches = ".+")
    void areWritten() throws IOException {
        List<String> histories =
                LongStream.range(0, SEEDS).mapToObj(HistoriesTest::history).toList();
        Files.write(Path.of(System.getProperty("holdfast.simulation.histories")), histories);
    }

    private static String history(long seed) {
        Simulation run = new Simulation(seed, true);
        run.run();
        return run.scenario + " " + seed + " " + run.events + " " + Long.toHexString(run.fingerprint);
    }
}
