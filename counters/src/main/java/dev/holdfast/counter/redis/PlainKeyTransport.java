package dev.holdfast.counter.redis;

import dev.holdfast.lock.spi.Copies;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.Waited;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Runs the counter scripts on the key {@code NAME} in place of {@code holdfast:{NAME}:count}, outside any namespace. */
final class PlainKeyTransport extends ForwardingTransport {

    private static final String COUNT = Keys.endOf("count");
    private static final String MARKER = Keys.endOf(DurableChange.MARKER);

    PlainKeyTransport(RedisTransport delegate) {
        super(delegate);
    }

    @Override
    protected RedisTransport node(RedisTransport node) {
        return new PlainKeyTransport(node);
    }

    @Override
    public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
        return super.evalsha(script.naming(0, 0), plain(keys), args);
    }

    @Override
    public CompletionStage<List<String>> eval(Script script, List<String> keys, List<String> args) {
        return super.eval(script.naming(0, 0), plain(keys), args);
    }

    @Override
    public CompletionStage<Waited> evalThenWait(
            Script script, List<String> keys, List<String> args, Copies wanted, Duration timeout) {
        return super.evalThenWait(script.naming(0, 0), plain(keys), args, wanted, timeout);
    }

    private static List<String> plain(List<String> keys) {
        List<String> plain = new ArrayList<>(keys.size());
        for (String key : keys) {
            String end = key.substring(key.lastIndexOf('}'));
            if (end.startsWith(MARKER)) {
                plain.add(key.substring(0, key.indexOf('{') + 1) + hashTag(Keys.nameOf(key)) + end);
                continue;
            }
            // Any other key of the name would be mapped to the counter too, and overwrite it.
            if (!key.endsWith(COUNT)) throw new UnsupportedOperationException("a plain counter has no key " + key);
            plain.add(Keys.nameOf(key));
        }
        return plain;
    }

    /** The part of a key that decides its cluster slot. */
    private static String hashTag(String key) {
        int open = key.indexOf('{');
        int close = open < 0 ? -1 : key.indexOf('}', open);
        return close > open + 1 ? key.substring(open + 1, close) : key;
    }
}
