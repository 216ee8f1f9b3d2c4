package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.HolderInspector;
import dev.holdfast.lock.internal.KnownSizes;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseInspector;
import dev.holdfast.lock.spi.NamePage;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Standing;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inspects the holders and waiters in a {@link RedisLeaseStore}, and can revoke leases. Needs permissions for SCAN
 * and PUBSUB in addition to those for leases. In a cluster it asks each primary. It does not see subscribers at a
 * replica; this library subscribes only at primaries.
 */
final class RedisInspector implements LeaseInspector, HolderInspector, KnownSizes {

    private static final int MAX_ENTRIES = 1000;

    private final RedisLeaseStore store;

    RedisInspector(RedisLeaseStore store) {
        this.store = store;
    }

    @Override
    public CompletionStage<Standing> inspect(Kind kind, String name) {
        return inspect(kind, name, MAX_ENTRIES);
    }

    /** The limit is for holders and waiters alike, and only a lock is known to have one holder. */
    @Override
    public CompletionStage<Standing> inspectHolders(Kind kind, String name) {
        return inspect(kind, name, kind == Kind.LOCK ? 1 : MAX_ENTRIES);
    }

    @Override
    public int sizeInForce(String name, int asked) {
        return store.usedSizes.inForce(name, asked);
    }

    private CompletionStage<Standing> inspect(Kind kind, String name, int limit) {
        KeyLayout layout = KeyLayout.of(kind);
        return store.run(layout.inspect, layout.keys(name), List.of(Integer.toString(limit)))
                .thenApply(RedisInspector::standing);
    }

    /**
     * Lists names server by server. A cursor consists of the number of finished servers, a slash, and the next
     * server's own cursor. If servers join or leave between two pages, some names may be missed; the same holds while
     * a slot is migrated.
     */
    @Override
    public CompletionStage<NamePage> names(Kind kind, String prefix, String cursor) {
        List<RedisTransport> nodes = store.nodes();
        int slash = cursor.indexOf('/');
        int nodeIndex = slash < 0 ? 0 : Integer.parseInt(cursor.substring(0, slash));
        if (nodeIndex >= nodes.size()) return CompletableFuture.completedFuture(new NamePage(List.of(), ""));
        KeyLayout layout = KeyLayout.of(kind);
        List<String> args = List.of(
                Keys.patternOf(prefix),
                slash < 0 ? "0" : cursor.substring(slash + 1),
                layout.holdersKeySuffix(),
                layout.queueKeySuffix());
        return store.runAt(nodes.get(nodeIndex), LockScripts.SCAN, args)
                .thenApply(reply -> new NamePage(names(reply.get(1)), next(nodeIndex, nodes.size(), reply.get(0))));
    }

    private static String next(int nodeIndex, int nodes, String cursor) {
        if (!cursor.equals("0")) return nodeIndex + "/" + cursor;
        return nodeIndex + 1 < nodes ? nodeIndex + 1 + "/0" : "";
    }

    @Override
    public CompletionStage<List<String>> clients(int limit) {
        List<String> args = List.of(Keys.channel(""), Integer.toString(limit));
        CompletionStage<List<String>> all = CompletableFuture.completedFuture(List.of());
        for (RedisTransport node : store.nodes())
            all = all.thenCombine(
                    store.runAt(node, LockScripts.CLIENTS, args),
                    (others, reply) ->
                            Stream.concat(others.stream(), reply.get(0).lines()).toList());
        return all.thenApply(clients -> clients.stream().distinct().limit(limit).toList());
    }

    @Override
    public CompletionStage<OptionalLong> revoke(String name, OwnerId owner, String by) {
        KeyLayout layout = KeyLayout.of(owner.mode().kind());
        String encodedBy = URLEncoder.encode(by, StandardCharsets.UTF_8);
        return store.run(layout.revoke, store.keys(layout, name), store.granting(layout, owner.text(), encodedBy))
                .thenApply(reply -> reply.get(0).equals("1")
                        ? OptionalLong.of(Long.parseLong(reply.get(1)))
                        : OptionalLong.empty());
    }

    @Override
    public CompletionStage<Boolean> tell(String client, String message) {
        return store.run(
                        LockScripts.TELL,
                        List.of(),
                        List.of(Keys.channel(client), ClientMessage.CLIENT_MESSAGE + message))
                .thenApply(reply -> !store.countsReceivers() || !reply.get(0).equals("0"));
    }

    private static List<String> names(String keys) {
        return keys.lines()
                .map(RedisInspector::nameOf)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns an empty text for a foreign key: anybody may create a key that looks like one of this library. */
    private static String nameOf(String key) {
        try {
            return Keys.nameOf(key);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static Standing standing(List<String> reply) {
        long now = Long.parseLong(reply.get(0));
        List<Standing.Holder> holders = new ArrayList<>();
        List<Standing.Waiter> waiters = new ArrayList<>();
        String[] held = fields(reply.get(1));
        for (int i = 0; i + 2 < held.length; i += 3) {
            OwnerId owner = owner(held[i]);
            if (owner != null) holders.add(holder(owner, Long.parseLong(held[i + 1]), held[i + 2], now));
        }
        String[] waiting = fields(reply.get(2));
        for (int i = 0; i + 1 < waiting.length; i += 2) {
            OwnerId owner = owner(waiting[i]);
            // A score beyond the range of a long is not from this library.
            if (owner != null)
                waiters.add(new Standing.Waiter(owner, since((long) Double.parseDouble(waiting[i + 1]), now)));
        }
        return new Standing(
                holders, waiters, Integer.parseInt(reply.get(3)), reply.get(4).equals("1"));
    }

    private static Standing.Holder holder(OwnerId owner, long grant, String millis, long now) {
        Duration held = grant == 0 ? Duration.ZERO : since(grant, now);
        return new Standing.Holder(owner, grant, held, Duration.ofMillis(Long.parseLong(millis)));
    }

    private static @Nullable OwnerId owner(String text) {
        try {
            return OwnerId.parse(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static String[] fields(String text) {
        return text.isEmpty() ? new String[0] : text.split(" ");
    }

    /** The number of a grant, and the score in the queue, are at least the time of their creation in microseconds. */
    private static Duration since(long micros, long now) {
        return Duration.of(Math.max(0, now - micros), ChronoUnit.MICROS);
    }
}
