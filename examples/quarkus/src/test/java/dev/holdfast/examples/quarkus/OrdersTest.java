package dev.holdfast.examples.quarkus;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.startsWith;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.RedisClient;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.quarkus.test.junit.QuarkusTest;
import java.net.URI;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(OrdersTest.Server.class)
class OrdersTest {

    public static final class Server implements QuarkusTestResourceLifecycleManager {

        private LocalRedis redis;

        @Override
        public Map<String, String> start() {
            redis = LocalRedis.start();
            return Map.of("holdfast.uri", redis.uri());
        }

        @Override
        public void stop() {
            redis.close();
        }
    }

    @Test
    void aRequestHoldsTheLockOfItsOrder() {
        URI uri = URI.create(ConfigProvider.getConfig().getValue("holdfast.uri", String.class));
        try (RedisClient redis = new RedisClient(uri)) {
            assertTrue(redis.command("CLIENT", "LIST").contains("name=holdfast"), "connected before the first request");
        }
        given().post("/orders/42/pay").then().statusCode(200).body(startsWith("paid with token "));
        given().post("/orders/42/ship").then().statusCode(200).body(startsWith("shipped with token "));
    }
}
