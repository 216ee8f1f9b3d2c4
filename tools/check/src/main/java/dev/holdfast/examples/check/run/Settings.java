package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.lock.LeaseOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the user chose.
 *
 * @param redis the address of a server that runs already, several for a quorum; empty to start some
 * @param twins what is broken on purpose
 * @param out for the histories
 * @param command to repeat the run, without an address
 * @param mild whether these are the settings of the mild phase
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
        String command,
        boolean mild) {

    /** Returns the settings of the mild phase that goes with this run. */
    public Settings mildPhase(int mildSeconds) {
        Set<Fault> mildFaults = faults.stream().filter(Fault::canBeMild).collect(Collectors.toSet());
        return new Settings(
                setUp,
                redis,
                clients,
                threads,
                mildSeconds,
                seed,
                mildFaults,
                List.of(),
                out.resolve(History.MILD),
                command,
                true);
    }

    /** The TTL of the locks: the default in the mild phase. */
    long leaseMillis() {
        return mild ? LeaseOptions.defaults().duration().toMillis() : Run.LEASE_MILLIS;
    }
}
