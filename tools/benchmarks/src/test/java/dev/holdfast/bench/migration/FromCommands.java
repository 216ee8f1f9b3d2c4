package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Hand-made locks and counters beside their counterparts: the rows of {@code docs/reference/migration.md}, in its order. */
final class FromCommands extends Application {

    private static final String COMPARE_AND_DELETE =
            "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

    private final RedisClient client;
    private final RedisCommands<String, String> redis;

    final List<Long> numbers = new ArrayList<>();
    int sent;

    FromCommands(String uri) {
        super(uri);
        client = RedisClient.create(uri);
        redis = client.connect().sync();
    }

    private void send() {
        sent++;
    }

    private void order(long number) {
        numbers.add(number);
    }

    void a1Lock() {
        String key = "lock:order:42";
        String id = UUID.randomUUID().toString();
        Attempt plain = client -> client.plainLock(key).tryAcquire();
        Optional<Lease> lease;
        // In another database the hand-made lock leaves the key to Holdfast.
        if (round != Round.FIRST_INSTANCE) redis.select(1);
        // from
        redis.set(key, id, SetArgs.Builder.nx().px(30_000));
        // to
        lease = holdfast.plainLock(key).tryAcquire();
        // end
        assertThat(lease.isPresent()).isEqualTo(round != Round.FIRST_INSTANCE);
        assertHeld(plain);
        // from
        redis.eval(COMPARE_AND_DELETE, ScriptOutputType.INTEGER, new String[] {key}, id);
        // to
        lease.ifPresent(Lease::close);
        // end
        assertFree(plain);
        redis.select(0);
    }

    void a2Once() {
        String key = "sent:ada";
        LeaseOptions hour = LeaseOptions.defaults().withMinimumHold(Duration.ofHours(1));
        // from
        if (redis.set(key, "1", SetArgs.Builder.nx().ex(3600)) != null) send();
        // to
        if (holdfast.plainLock(key)
                .withOptions(hour)
                .tryAcquire()
                .map(Lease::release)
                .isPresent()) send();
        // end
        assertKept(client -> client.plainLock(key).tryAcquire());
    }

    void a3IsHeld() {
        String key = "held:ada";
        redis.set(key, "1");
        boolean held;
        // from
        held = redis.exists(key) == 1;
        // to
        held = holdfast.plainLock(key).isHeld();
        // end
        assertThat(held).isTrue();
    }

    void b1Counter() {
        // from
        order(redis.incr("orders"));
        // to
        order(holdfast.plainCounter("orders").increment());
        // end
        assertThat(numbers).doesNotHaveDuplicates();
    }

    @Override
    void closeOldLibrary() {
        client.shutdown();
    }
}
