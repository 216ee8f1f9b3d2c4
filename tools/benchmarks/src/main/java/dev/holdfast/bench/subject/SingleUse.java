package dev.holdfast.bench.subject;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** A client of which only one use is measured, such as its locks. */
record SingleUse(Use use, Function<String, ? extends Action> opening, Runnable disconnect) implements Library {

    /** The JDK's counters, within one JVM. */
    static Library java() {
        Map<String, LongAdder> adders = new ConcurrentHashMap<>();
        Function<String, Action> counter = name -> adders.computeIfAbsent(name, first -> new LongAdder())::increment;
        return new SingleUse(Use.BUFFERED_COUNTER, counter, () -> {});
    }

    /** Bucket4j over Lettuce, with its defaults. */
    static Library bucket4j(String uri) {
        RedisClient client = RedisClient.create(uri);
        ProxyManager<byte[]> buckets = Bucket4jLettuce.casBasedBuilder(client).build();
        Bandwidth bandwidth = Bandwidth.builder()
                .capacity(Use.RATE_PER_SECOND)
                .refillGreedy(Use.RATE_PER_SECOND, Duration.ofSeconds(1))
                .build();
        BucketConfiguration limit =
                BucketConfiguration.builder().addLimit(bandwidth).build();
        Function<String, Action> limiter = name -> {
            Bucket bucket = buckets.getProxy(name.getBytes(StandardCharsets.UTF_8), () -> limit);
            return () -> bucket.tryConsume(1);
        };
        return new SingleUse(Use.RATE_LIMITER, limiter, client::shutdown);
    }

    @Override
    public Action open(Use asked, String name) {
        return asked == use ? opening.apply(name) : Library.super.open(asked, name);
    }

    @Override
    public void close() {
        disconnect.run();
    }
}
