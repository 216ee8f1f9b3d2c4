package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.testing.FakeNetwork;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EvictionWatchTest {

    private final VirtualTime time = new VirtualTime();
    private final EvictionWatch watch;
    private List<String> info = List.of("maxmemory_policy:allkeys-lru", "evicted_keys:0");
    private boolean holds = true;
    private int commands;
    private int revalidations;

    EvictionWatchTest() {
        FakeNetwork network = new FakeNetwork(time);
        network.add(FakeNetwork.address(1), command -> {
            commands++;
            if (info.get(0).startsWith("NOPERM")) throw FakeNetwork.error(info.get(0));
            return info;
        });
        Activity activity = new Activity(time);
        LeaseHolder holder = names -> holds;
        activity.track("leases", holder.onResumed(() -> revalidations++), () -> {});
        watch = new EvictionWatch(
                network.connect(FakeNetwork.address(1)).toCompletableFuture().join(), time, activity);
        EvictionWatch.schedule(time, () -> watch.poll(name -> true));
    }

    private void evicted(int count) {
        info = List.of(info.get(0), "evicted_keys:" + count);
        time.advance(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"NOPERM this user has no permissions", "maxmemory_policy:noeviction\nevicted_keys:0", "uptime:1"
            })
    void aServerThatHasNothingToReportIsPolledOnceForEachConnection(String reply) {
        info = List.of(reply);
        time.advance(Duration.ofHours(1));
        assertThat(commands).isEqualTo(2);
        watch.reopened();
        time.advance(Duration.ofHours(1));
        assertThat(commands).isEqualTo(4);
        assertThat(revalidations).isZero();
    }

    @Test
    void nothingIsPolledWhileNothingIsHeld() {
        holds = false;
        evicted(5);
        assertThat(commands).isZero();
    }

    @Test
    void evictionsAreNoticedAlsoAfterTheCountWasReset() {
        evicted(0);
        assertThat(revalidations).isZero();
        evicted(5);
        assertThat(revalidations).isEqualTo(1);
        evicted(2);
        assertThat(revalidations).isEqualTo(2);
    }
}
