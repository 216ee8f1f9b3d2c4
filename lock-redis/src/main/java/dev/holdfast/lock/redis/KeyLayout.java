package dev.holdfast.lock.redis;

import dev.holdfast.lock.spi.Kind;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.Script;
import java.util.Arrays;
import java.util.List;

/**
 * The keys and scripts of each kind of name. The keys are, in this order: the holders, the fence, further data, the
 * queue, and the times of the waiters' last requests.
 */
enum KeyLayout {
    LOCK(
            LockScripts.ACQUIRE,
            LockScripts.RENEW,
            LockScripts.LEAVE,
            LockScripts.LEAVE_AFTER,
            LockScripts.INSPECT,
            LockScripts.REVOKE,
            "lock",
            "fence",
            "queue",
            "asked"),
    SEMAPHORE(
            LockScripts.ACQUIRE_SHARE,
            LockScripts.RENEW_SHARE,
            LockScripts.LEAVE_SHARE,
            LockScripts.LEAVE_SHARE_AFTER,
            LockScripts.INSPECT_SHARE,
            LockScripts.REVOKE_SHARE,
            "permits",
            "permits-fence",
            "permits-size",
            "permits-queue",
            "permits-asked"),
    READ_WRITE(
            LockScripts.ACQUIRE_SHARE,
            LockScripts.RENEW_SHARE,
            LockScripts.LEAVE_SHARE,
            LockScripts.LEAVE_SHARE_AFTER,
            LockScripts.INSPECT_SHARE,
            LockScripts.REVOKE_SHARE,
            "rw",
            "rw-fence",
            "rw-queue",
            "rw-asked");

    final Script acquire;
    final Script renew;
    final Script leave;
    final Script leaveAfter;
    final Script inspect;
    final Script revoke;
    private final List<String> suffixes;

    KeyLayout(
            Script acquire,
            Script renew,
            Script leave,
            Script leaveAfter,
            Script inspect,
            Script revoke,
            String... suffixes) {
        this.acquire = acquire;
        this.renew = renew;
        this.leave = leave;
        this.leaveAfter = leaveAfter;
        this.inspect = inspect;
        this.revoke = revoke;
        this.suffixes = List.of(suffixes);
    }

    static KeyLayout of(Kind kind) {
        return switch (kind) {
            case LOCK -> LOCK;
            case SEMAPHORE -> SEMAPHORE;
            case READ, WRITE -> READ_WRITE;
        };
    }

    /** The keys up to the queue. */
    List<String> keys(String name) {
        return keys(name, suffixes.size() - 1);
    }

    /** All keys, including the times of the waiters' last requests. */
    List<String> keysWithAskTimes(String name) {
        return keys(name, suffixes.size());
    }

    /** The keys that exist while the name is held: all before the queue. */
    List<String> heldKeys(String name) {
        return keys(name, suffixes.size() - 2);
    }

    private List<String> keys(String name, int count) {
        String[] keys = new String[count];
        Arrays.setAll(keys, i -> Keys.of(name, suffixes.get(i)));
        return List.of(keys);
    }

    /** The suffix of the holders' key, for any name. */
    String holdersKeySuffix() {
        return Keys.endOf(suffixes.get(0));
    }

    /** The suffix of the queue's key, for any name. */
    String queueKeySuffix() {
        return Keys.endOf(suffixes.get(suffixes.size() - 2));
    }
}
