package dev.holdfast.counter.redis;

import dev.holdfast.counter.contract.RegionalCounterContract;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("long")
class RedisRegionalCounterTest extends RegionalCounterContract implements OnRedis {

    private static List<RedisServer> others;

    @BeforeAll
    static void startOthers() {
        others = List.of(RedisServer.start(), RedisServer.start());
    }

    @AfterAll
    static void stopOthers() {
        others.forEach(RedisServer::close);
    }

    @Override
    protected CounterStore otherRegion(int number) {
        return RedisCounterStore.over(
                closing(ClientLibrary.chosen().connect(others.get(number - 1).uri())));
    }
}
