package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.grace.KnownServers;
import dev.holdfast.lock.internal.grace.ReclaimingStore;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Opens {@link ServerCheck} and {@link ServerProbes} to the simulator, whose commands are one argument of a typical script. */
public final class RealServerCheck {

    /** The kinds of script that the check treats differently. */
    public enum Treatment {
        ACQUISITION,
        RELEASE,
        RENEWAL,
        EXEMPT,
        RECLAIM
    }

    private static final Script RECLAIM = CheckedScripts.load("lock_reclaim.lua");
    private static final List<String> KEYS = List.of("key");

    private final RedisLeaseStore store;
    private final ServerCheck check;

    public RealServerCheck(RedisTransport transport, KnownServers servers, TimeSource time) {
        store = RedisLeaseStore.over(transport);
        check = new ServerCheck(store, servers, time);
    }

    /** Only for its probes. */
    public ReclaimingStore view() {
        return new GraceLeaseStore(store, store, check);
    }

    public CompletionStage<List<String>> run(Treatment treatment, String argument) {
        List<String> args = List.of(argument);
        return switch (treatment) {
            case ACQUISITION -> check.run(LockScripts.ACQUIRE, KEYS, args);
            case RELEASE -> check.run(LockScripts.LEAVE, KEYS, args);
            case RENEWAL -> check.run(LockScripts.RENEW, KEYS, args);
            case EXEMPT -> check.run(LockScripts.RAISE, KEYS, args);
            case RECLAIM -> check.runChecked(RECLAIM, false, KEYS, args);
        };
    }
}
