package dev.holdfast.lock.redis;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.MemberList;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.QuorumMember;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.internal.ErrorReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * A Redis server as a member of a quorum; for locks only. Every operation that counts as a vote runs behind {@code
 * member_vote.lua}, which refuses it while the server may have forgotten earlier votes.
 */
final class RedisMember extends QuorumMember {

    private static final Script ACQUIRE = vote(LockScripts.ACQUIRE);
    private static final Script RENEW = vote(LockScripts.RENEW).allowOom().asUpkeep();
    private static final Script RAISE = vote(LockScripts.RAISE);
    private static final Script INTRODUCE = LockScripts.load("member_introduce.lua");
    private static final String KEY = "holdfast:member";

    /** No name is empty, so no lock has this key; but users who may use any lock may use it. */
    private static final String PLACES = "holdfast:{}:asked";

    private final RedisLeaseStore store;
    private final String longestLease;

    RedisMember(RedisLeaseStore store, Duration longestLease) {
        super(store);
        this.store = store;
        this.longestLease = Long.toString(longestLease.toMillis());
    }

    private static Script vote(Script operation) {
        return LockScripts.load("member_vote.lua").calling("verb", operation);
    }

    /**
     * Checks that the server can be a member. Blocks until the server replies, at most for the transport's timeout.
     *
     * @throws IllegalArgumentException if the server cannot be a member
     */
    RedisMember checked() {
        try {
            // A server that does not vote at present can be a member all the same.
            Blocking.join(store.run(INTRODUCE, List.of(KEY), List.of(longestLease, ""))
                    .thenAccept(RedisMember::requireUsable)
                    .toCompletableFuture());
            return this;
        } catch (CompletionException e) {
            if (e.getCause() instanceof BackendUnavailableException known) {
                // From 7.0 on a replica refuses a script before it starts.
                if (ErrorReply.is(known, ErrorReply.Kind.REPLICA)) throw unusable("replica");
                throw known.copyForCaller();
            }
            if (e.getCause() instanceof HoldfastException unknown)
                throw BackendUnavailableException.transientFailure(unknown.getMessage(), unknown);
            if (e.getCause() instanceof RuntimeException unusable) throw unusable;
            throw e;
        }
    }

    @Override
    public CompletionStage<Reply> acquire(String name, OwnerId owner, Duration lease, boolean queue) {
        return acquire(name, owner, lease, queue ? "1" : "0");
    }

    @Override
    public CompletionStage<Reply> acquire(String name, OwnerId owner, Duration lease, Duration waited) {
        return acquire(name, owner, lease, RedisLeaseStore.queueArgument(waited));
    }

    private CompletionStage<Reply> acquire(String name, OwnerId owner, Duration lease, String queue) {
        List<String> args = List.of(owner.text(), millis(lease), queue);
        return run(ACQUIRE, store.keys(KeyLayout.LOCK, name), args)
                .thenApply(reply -> RedisLeaseStore.toReply(name, owner, reply));
    }

    @Override
    public CompletionStage<Boolean> renew(String name, OwnerId owner, Duration lease) {
        return run(RENEW, KeyLayout.LOCK.heldKeys(name), List.of(owner.text(), millis(lease)))
                .thenApply(RedisLeaseStore::isYes);
    }

    @Override
    public CompletionStage<Boolean> raise(String name, OwnerId owner, long grant) {
        return run(RAISE, KeyLayout.LOCK.heldKeys(name), List.of(owner.text(), Long.toString(grant)))
                .thenApply(RedisLeaseStore::isYes);
    }

    @Override
    public CompletionStage<MemberList> introduce(List<String> members) {
        String ids = members.stream().map(id -> id.isEmpty() ? "-" : id).collect(Collectors.joining(" "));
        return store.run(INTRODUCE, List.of(KEY, PLACES), List.of(longestLease, ids))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(withoutRights(failure)))
                .thenApply(reply -> {
                    requireUsableNow(reply);
                    return new MemberList(
                            reply.get(1), ids(reply.get(2)), Duration.ofMillis(Long.parseLong(reply.get(3))));
                });
    }

    /** The manual lets an ACL confine a user to a prefix of names, which excludes this key. Such a member still votes. */
    private static Throwable withoutRights(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return ErrorReply.is(cause, ErrorReply.Kind.NO_PERMISSION)
                ? new UnsupportedOperationException("its user lacks the right to the key " + PLACES, cause)
                : cause;
    }

    private static List<String> ids(String text) {
        return Arrays.stream(text.split(" "))
                .map(id -> id.equals("-") ? "" : id)
                .toList();
    }

    private CompletionStage<List<String>> run(Script script, List<String> keys, List<String> args) {
        List<String> allKeys = new ArrayList<>(List.of(KEY));
        allKeys.addAll(keys);
        List<String> allArgs = new ArrayList<>(List.of(longestLease));
        allArgs.addAll(args);
        return store.run(script, allKeys, allArgs).thenApply(reply -> {
            if (reply.get(0).equals("away"))
                throw BackendUnavailableException.transientFailure(
                        "it is new, restarted or flushed, may have forgotten leases, and does not vote for another "
                                + reply.get(1) + " ms",
                        null);
            requireUsableNow(reply);
            return reply;
        });
    }

    private static void requireUsableNow(List<String> reply) {
        try {
            requireUsable(reply);
        } catch (IllegalArgumentException unusable) {
            throw BackendUnavailableException.permanentFailure(unusable.getMessage(), unusable);
        }
    }

    private static void requireUsable(List<String> reply) {
        if (reply.get(0).equals("unfit")) throw unusable(reply.get(1));
        if (reply.get(0).equals("other"))
            throw new IllegalArgumentException(
                    "longestLease must be the same for all clients of a quorum; this member votes with "
                            + Duration.ofMillis(Long.parseLong(reply.get(1)))
                            + ". To change it, stop all clients and delete the key " + reply.get(2)
                            + " of each member");
    }

    private static IllegalArgumentException unusable(String why) {
        return new IllegalArgumentException("a member of a quorum must be a single server, and this one "
                + switch (why) {
                    case "replica" -> "is a replica";
                    case "replicated" -> "has replicas";
                    default -> "is a node of a cluster or stores no data";
                }
                + ": a failover to a replica that lags forgets votes. Use servers without replicas, or no quorum");
    }

    private static String millis(Duration lease) {
        return Long.toString(lease.toMillis());
    }
}
