package dev.holdfast.cli.doctor;

import dev.holdfast.cli.text.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Whether the votes of a quorum member count again after a restart, so that the next member may be restarted. */
final class QuorumCheck {

    /** Written by {@code member_standing.lua}: run id, longest lease in ms, server time of the first request in µs. */
    static final String KEY = "holdfast:member";

    private static final Pattern STANDING = Pattern.compile("(\\w+) (\\d{1,9}) (\\d{1,18})");

    /** The member abstains for one longest lease. The others admit it after 1.2, and all clients know that after 1.3. */
    private static final int PERCENT_OF_LONGEST_LEASE = 130;

    private static final String WAIT = "Do not restart another quorum member until this member's votes count.";

    private QuorumCheck() {}

    /**
     * Judges a server; empty if no client has used it as a member of a quorum.
     *
     * @param standing the value of {@link #KEY}
     * @param runId the server's present run id
     * @param micros the server's present time
     */
    static Optional<Finding> of(String standing, String runId, long micros) {
        Matcher fields = STANDING.matcher(standing);
        if (!fields.matches()) return Optional.empty();
        Duration wait = Duration.ofMillis(Long.parseLong(fields.group(2)) * PERCENT_OF_LONGEST_LEASE / 100);
        Duration age = Duration.of(micros - Long.parseLong(fields.group(3)), ChronoUnit.MICROS);
        if (!fields.group(1).equals(runId) || age.isNegative())
            return Optional.of(Finding.problem(
                    "quorum",
                    "this quorum member was restarted, or its clock was set back: its votes count "
                            + Durations.text(wait) + " after the next request from a client",
                    WAIT));
        if (age.compareTo(wait) < 0)
            return Optional.of(Finding.problem(
                    "quorum",
                    "this quorum member was started or flushed " + Durations.text(age) + " ago: its votes count in "
                            + Durations.text(wait.minus(age)),
                    WAIT));
        return Optional.of(Finding.ok("quorum", "quorum member: its votes count"));
    }
}
