package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.ShardedStore;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClusterServers;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class StoreShardsTest {

    @ParameterizedTest
    @EnumSource(ClientLibrary.class)
    void eachViewOfTheStoreKnowsTheShardOfAName(ClientLibrary library) {
        try (var client = library.openCluster(ClusterServers.shared().uri());
                RedisLeaseStore store = RedisLeaseStore.over(client.transport())) {
            for (LeaseStore view :
                    List.of(store, store.withGracePeriod(null, TimeSource.system()), store.plainKeys())) {
                ShardedStore shards = ShardedStore.of(view);
                // The slots are 15495, 3300 and 3168.
                assertThat(shards.shardOf("a")).isNotEqualTo(shards.shardOf("b"));
                assertThat(shards.shardOf("f")).isEqualTo(shards.shardOf("b"));
            }
        }
    }
}
