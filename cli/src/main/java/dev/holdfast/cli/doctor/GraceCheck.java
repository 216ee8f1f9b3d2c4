package dev.holdfast.cli.doctor;

import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.internal.ErrorReply;
import java.util.List;
import java.util.Optional;

/** Finds the servers at which the library turns the grace period off, by the library's rules. */
final class GraceCheck {

    /** Like a holder's probe, it has no keys and runs INFO. */
    private static final List<String> PROBE = List.of(
            "EVAL", "return {string.match(tostring(redis.pcall('INFO', 'server')), 'run_id:(%w+)') or ''}", "0");

    private static final String USE_FENCING = "Check fencing tokens, and see docs/operate/hosted.md.";

    private GraceCheck() {}

    /** Returns a note if the grace period is off for the connected user. */
    static Optional<Finding> of(CommandConnection server) {
        try {
            String runId = runId(server);
            if (runId.isEmpty())
                return off(
                        "this user's scripts cannot read the run_id",
                        "It needs +info, and a service or proxy that lets scripts run INFO.");
            if (runId.matches("0+")) return off("the run_id is a placeholder", USE_FENCING);
            if (!runId.equals(runId(server)))
                return off("the run_id changes between requests, as behind a sharding proxy", USE_FENCING);
            return Optional.empty();
        } catch (HoldfastException e) {
            // A transient error does not turn the grace period off.
            if (!ErrorReply.rejectsCommand(e)) return Optional.empty();
            return off(
                    "the server rejects a script that has no keys and runs INFO (" + e.getMessage() + ")", USE_FENCING);
        }
    }

    private static String runId(CommandConnection server) {
        return String.join("", Futures.join(server.command(PROBE)));
    }

    private static Optional<Finding> off(String cause, String fix) {
        return Optional.of(Finding.note(
                "grace",
                "the grace period is off here, whatever its setting, so holders cannot reclaim their locks after a failover: "
                        + cause,
                fix));
    }
}
