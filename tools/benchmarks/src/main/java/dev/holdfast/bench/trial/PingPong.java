package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.Library;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * One side of two JVMs that send a message back and forth through Redis. This is the least that handing over a lock can
 * cost. The trips are reported as holds: published, received by the connection, received by the thread that waits.
 *
 * @param mine the channel that this side subscribes to
 * @param theirs the channel that this side publishes to
 * @param begins whether this side publishes first
 */
record PingPong(String mine, String theirs, boolean begins, long millis) implements ChildMain.Request, ChildMain.Task {

    /** How long a side waits for a message before it assumes that the other side has ended. */
    private static final long PATIENCE_MILLIS = 500;

    /** How long the other side may take to connect. */
    private static final long CONNECT_SECONDS = 60;

    @Override
    public List<TimedHold> run(Library library, String uri) throws Exception {
        BlockingQueue<TimedHold> trips = new LinkedBlockingQueue<>();
        try (RedisClient client = RedisClient.create(uri)) {
            StatefulRedisPubSubConnection<String, String> subscription = client.connectPubSub();
            subscription.addListener(new RedisPubSubAdapter<>() {
                @Override
                public void message(String channel, String published) {
                    long received = System.nanoTime();
                    trips.add(new TimedHold(Long.parseLong(published), received, received, 0, 0));
                }
            });
            subscription.sync().subscribe(mine);
            return exchange(client.connect().sync(), trips);
        }
    }

    private List<TimedHold> exchange(RedisCommands<String, String> redis, BlockingQueue<TimedHold> trips)
            throws InterruptedException {
        // Until the other side has subscribed, nobody receives the message.
        while (begins && publish(redis) == 0) Thread.sleep(1);
        TimedHold trip = trips.poll(CONNECT_SECONDS, TimeUnit.SECONDS);
        long end = System.nanoTime() + millis * 1_000_000;
        List<TimedHold> received = new ArrayList<>();
        while (trip != null && System.nanoTime() < end) {
            received.add(new TimedHold(trip.requested(), trip.acquired(), System.nanoTime(), 0, 0));
            publish(redis);
            trip = trips.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        }
        return received;
    }

    private long publish(RedisCommands<String, String> redis) {
        return redis.publish(theirs, Long.toString(System.nanoTime()));
    }
}
