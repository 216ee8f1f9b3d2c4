package dev.holdfast.counter.redis;

import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** A transport that lets a test decide whether and when each script is sent. */
final class Intercepting extends ForwardingTransport {

    private final Function<Supplier<CompletionStage<List<String>>>, CompletionStage<List<String>>> decide;

    Intercepting(
            RedisTransport transport,
            Function<Supplier<CompletionStage<List<String>>>, CompletionStage<List<String>>> decide) {
        super(transport);
        this.decide = decide;
    }

    /** Sends nothing before the stage completes. A server that keeps up with the caller would receive each addition alone. */
    static Intercepting holdingUntil(CompletionStage<?> released, RedisTransport transport) {
        return new Intercepting(transport, send -> released.thenCompose(now -> send.get()));
    }

    @Override
    public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
        return decide.apply(() -> super.evalsha(script, keys, args));
    }

    @Override
    protected RedisTransport node(RedisTransport node) {
        return this;
    }
}
