package dev.holdfast.cli.doctor;

import dev.holdfast.redis.connection.Address;

/** Explains why a server cannot be used at all. */
final class Refusal {

    static final String SENTINEL_LOGIN =
            "Sentinels have their own login: set the URI parameters sentinelUser and sentinelPassword.";

    private Refusal() {}

    /** For a failure of the Sentinels, which do not get the user and password before the host. */
    static Finding explainSentinel(Address first, String message) {
        if (isWrongPassword(message))
            return Finding.problem(
                    "password",
                    "a Sentinel rejects the username or password",
                    SENTINEL_LOGIN + " In a password, encode & as %26, ; as %3B, # as %23 and % as %25.");
        if (message.contains("NOAUTH"))
            return Finding.problem("password", "a Sentinel requires a password", SENTINEL_LOGIN);
        if (message.contains("NOPERM"))
            return Finding.problem(
                    "rights",
                    "a Sentinel denies access: " + message,
                    "Grant the ACL permissions that docs/operate/security.md lists for Sentinels.");
        return explain(first, message);
    }

    /** For a failure of the lock client that searches for deadlocks, at servers that have passed their own checks. */
    static Finding explainClient(String message) {
        if (message.contains("may have been replaced"))
            return Finding.problem(
                    "failover",
                    "this host reaches only a minority of the Sentinels, so all calls fail: " + message,
                    "Start the Sentinels or the replica that are down, or repair the network between the hosts. If those"
                            + " Sentinels are gone for good, run SENTINEL RESET NAME on the others.");
        return Finding.note(
                "deadlocks",
                "the deadlock check was skipped: " + message,
                message.contains("NOPERM")
                        ? "Check the ACL permissions for inspection: see docs/operate/security.md."
                        : "Fix any problem above, and run holdfast inspect --deadlocks.");
    }

    private static boolean isWrongPassword(String message) {
        return message.contains("WRONGPASS")
                || message.contains("invalid password")
                || message.contains("invalid username");
    }

    static Finding explain(Address server, String message) {
        if (message.contains("BUSY"))
            return Finding.problem(
                    "script",
                    server + " is blocked by a running script",
                    "Stop it with redis-cli SCRIPT KILL, which works unless it has already written. SLOWLOG GET"
                            + " identifies it. Holdfast's own scripts take microseconds.");
        if (isWrongPassword(message))
            return Finding.problem(
                    "password",
                    server + " rejects the username or password",
                    "Check the URI. In a password, encode / as %2F, ? as %3F, # as %23 and % as %25.");
        if (message.contains("NOAUTH"))
            return Finding.problem(
                    "password", server + " requires a password", "In the URI, put user:password@ before the host.");
        if (message.contains("NOPERM"))
            return Finding.problem(
                    "rights",
                    server + " denies access: " + message,
                    "Grant the ACL permissions that docs/operate/security.md lists for every client.");
        if (message.contains("LOADING"))
            return Finding.problem("loading", server + " is loading its data", "Wait until loading has finished.");
        if (message.contains("no answer within") || message.contains("Read timed out"))
            return Finding.problem(
                    "reachable",
                    server + " accepts connections but does not respond",
                    "It may be paused, swapping, or blocked by a script: try redis-cli SCRIPT KILL.");
        return Finding.problem(
                "reachable",
                "cannot connect to " + server + (message.contains("Failed to connect") ? "" : ": " + message),
                "Check that Redis is running and listens on this host and port. For TLS, use a rediss:// URI.");
    }
}
