package dev.holdfast.bench.subject;

import dev.holdfast.redis.Script;
import dev.holdfast.redis.ServerTraits;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The baseline: {@code SET NX PX} with a random value, a compare-and-delete script and {@code INCRBY}, over one
 * connection. A waiter polls without a pause, because nothing notifies it.
 */
final class LettuceLibrary implements Library {

    private final RedisClient client;
    private final StatefulRedisConnection<String, String> connection;
    private final RedisCommands<String, String> redis;
    private final String deleteIfMine;

    LettuceLibrary(String uri) {
        client = RedisClient.create(uri);
        connection = client.connect();
        redis = connection.sync();
        deleteIfMine = load("value_delete.lua");
    }

    /** Loads a script once, as an economical program would, and without a shebang line, as most applications do. */
    private String load(String file) {
        Script script = Script.load(LettuceLibrary.class, file);
        return redis.scriptLoad(script.text(new ServerTraits("any", false, true)));
    }

    private Gate gate(String name) {
        SetArgs ifFree = SetArgs.Builder.nx().px(LEASE_MILLIS);
        String[] keys = {name};
        return new Gate() {
            @Override
            public Held acquire() {
                Optional<Held> hold = tryAcquire();
                while (hold.isEmpty()) hold = tryAcquire();
                return hold.get();
            }

            @Override
            public Optional<Held> tryAcquire() {
                String mine = UUID.randomUUID().toString();
                if (redis.set(name, mine, ifFree) == null) return Optional.empty();
                return Optional.of(() -> redis.evalsha(deleteIfMine, ScriptOutputType.INTEGER, keys, mine));
            }
        };
    }

    @Override
    public Action open(Use use, String name) {
        return switch (use) {
            case LOCK -> gate(name);
            case COUNTER -> () -> redis.incrby(name, 1);
            case BOUNDED_COUNTER -> {
                String add = load("number_add.lua");
                String[] keys = {name};
                String max = Long.toString(Use.BOUND);
                yield () -> redis.evalsha(add, ScriptOutputType.INTEGER, keys, "1", max);
            }
            case IDS -> () -> redis.incr(name);
            default -> Library.super.open(use, name);
        };
    }

    @Override
    public Supplier<CompletionStage<Long>> asyncCounter(String name) {
        RedisAsyncCommands<String, String> async = connection.async();
        return () -> async.incrby(name, 1);
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
