package dev.holdfast.lock.redis;

import dev.holdfast.redis.Script;
import java.util.List;

/** The scripts of locks, semaphores and read/write locks. */
final class LockScripts {

    static final Script ACQUIRE = load("lock_acquire.lua");
    static final Script ACQUIRE_PAUSED = load("lock_acquire_paused.lua");
    static final Script ACQUIRE_ALL = load("lock_all.lua");
    static final Script EACH = load("lock_each.lua");

    /** Releases of the {@link Outbox}. Unlike {@link #LEAVE_ALL}, it has the digest of {@link #EACH}. */
    static final Script EACH_LEAVING = EACH.asUpkeep();

    static final Script RENEW = upkeep(load("lock_renew.lua")).asRenewal();
    static final Script RENEW_ALL = upkeep(load("lock_renew_all.lua")).asRenewal();
    static final Script KEEP = upkeep(load("lock_keep.lua"));
    static final Script RAISE = load("lock_raise.lua");
    static final Script LEAVE = upkeep(load("lock_leave.lua"));
    static final Script LEAVE_ALL = upkeep(EACH);
    static final Script LEAVE_AFTER = upkeep(load("lock_leave_after.lua"));
    static final Script YIELD = upkeep(load("lock_yield.lua"));

    static final Script ACQUIRE_SHARE = load("share_acquire.lua");
    static final Script ACQUIRE_SHARE_PAUSED = load("share_acquire_paused.lua");
    static final Script RENEW_SHARE = upkeep(load("share_renew.lua")).asRenewal();
    static final Script YIELD_SHARE = upkeep(load("share_yield.lua"));
    static final Script LEAVE_SHARE = upkeep(load("share_leave.lua"));
    static final Script LEAVE_SHARE_AFTER = upkeep(load("share_leave_after.lua"));
    static final Script CONVERT = upkeep(load("share_convert.lua"));
    static final Script RESIZE = load("share_resize.lua");
    static final Script PERMITS = load("share_permits.lua").allowOom().asReading();

    static final Script INSPECT = load("lock_inspect.lua").allowOom().asReading();
    static final Script INSPECT_SHARE = load("share_inspect.lua").allowOom().asReading();
    static final Script REVOKE = upkeep(load("lock_revoke.lua"));
    static final Script REVOKE_SHARE = upkeep(load("share_revoke.lua"));
    static final Script SCAN = load("name_scan.lua").allowOom().asReading().naming(0, 1);
    static final Script CLIENTS = load("client_list.lua").allowOom().asReading().naming(0, 1);
    static final Script TELL =
            load("client_tell.lua").allowOom().asReading().naming(0, 1).needing(Script.Need.PUB_SUB);

    private LockScripts() {}

    /**
     * Marks a script that frees more memory than it takes, and that must also reach a server that is spared new work.
     */
    private static Script upkeep(Script script) {
        return script.allowOom().asUpkeep();
    }

    /** The arguments of a step of {@link #EACH} in which this owner leaves. */
    static List<String> leaving(String owner) {
        return List.of(owner, "", "");
    }

    static Script load(String file) {
        return Script.load(LockScripts.class, file);
    }
}
