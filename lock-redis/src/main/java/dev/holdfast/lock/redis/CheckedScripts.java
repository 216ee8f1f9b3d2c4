package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.internal.grace.GracePolicy;
import dev.holdfast.redis.Script;
import java.util.Map;
import java.util.Set;

/**
 * How a grace period treats each of the {@link LockScripts}. The lists name the exceptions, so a script that is missing from them is
 * checked, and waits. Thread-safe.
 */
final class CheckedScripts {

    private static final String CHECK = "server_check.lua";

    /** These neither grant nor confirm a lease. */
    private static final Set<Script> EXEMPT = Set.of(
            LockScripts.KEEP,
            LockScripts.RAISE,
            LockScripts.LEAVE_AFTER,
            LockScripts.LEAVE_SHARE_AFTER,
            LockScripts.PERMITS,
            LockScripts.INSPECT,
            LockScripts.INSPECT_SHARE,
            LockScripts.SCAN,
            LockScripts.CLIENTS,
            LockScripts.TELL);

    private static final Set<Script> RELEASES =
            Set.of(LockScripts.LEAVE, LockScripts.LEAVE_ALL, LockScripts.LEAVE_SHARE);

    /** What an operator does, and the default policy does not delay. */
    private static final Set<Script> ORDERS = Set.of(LockScripts.REVOKE, LockScripts.REVOKE_SHARE, LockScripts.RESIZE);

    private static final Map<Script, Script> CHECKED = new PinnedMap<>();

    private CheckedScripts() {}

    static boolean isExempt(Script script) {
        return EXEMPT.contains(script);
    }

    /** Whether the script is stopped during the wait. The others run, and grant to nobody. */
    static boolean waits(Script script, GracePolicy policy) {
        return !script.isRenewal()
                && !RELEASES.contains(script)
                && (policy.delaysOperators() || !ORDERS.contains(script));
    }

    /** The script behind the check. */
    static Script of(Script script) {
        return CHECKED.computeIfAbsent(script, CheckedScripts::assemble);
    }

    /** Loads a file that only runs behind the check. */
    static Script load(String file) {
        return Script.load(CheckedScripts.class, CHECK, file).allowOom().asUpkeep();
    }

    private static Script assemble(Script script) {
        String file = script.toString();
        Script checked = script.equals(LockScripts.LEAVE) || script.equals(LockScripts.LEAVE_SHARE)
                ? Script.load(CheckedScripts.class, file.replace(".lua", "_unwaited.lua"), CHECK, file)
                : Script.load(CheckedScripts.class, CHECK, file);
        if (script.isUpkeep()) checked = checked.allowOom().asUpkeep();
        return script.isRenewal() ? checked.asRenewal() : checked;
    }
}
