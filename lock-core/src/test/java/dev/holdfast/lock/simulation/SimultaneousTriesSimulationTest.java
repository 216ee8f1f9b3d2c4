package dev.holdfast.lock.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Three processes try a free quorum lock at the same instant, which the random callers hardly ever do. */
class SimultaneousTriesSimulationTest {

    private static final LeaseOptions OPTIONS = LeaseOptions.defaults().withDuration(Duration.ofSeconds(9));

    @Test
    void exactlyOneTryWins() {
        for (long seed = 0; seed < Long.getLong("holdfast.simulation.tries", 100); seed++) {
            Simulation simulation = new Simulation(seed, false, FaultProfile.scripted(9000));
            for (int i = 0; i < 3; i++) simulation.processes.add(new SimulatedProcess(simulation, "c" + i));
            simulation.time.advance(Duration.ofSeconds(1));
            var tries = simulation.processes.stream()
                    .map(each ->
                            each.locks.lock("job", OPTIONS).tryAcquireAsync().toCompletableFuture())
                    .toList();
            simulation.runUntil(simulation.time.elapsedNanos() + simulation.millis(1000));
            assertThat(tries)
                    .as("seed %d", seed)
                    .allMatch(each -> each.isDone())
                    .filteredOn(each -> each.join().isPresent())
                    .hasSize(1);
        }
    }
}
