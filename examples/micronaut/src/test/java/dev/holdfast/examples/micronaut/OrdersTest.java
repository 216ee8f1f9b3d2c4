package dev.holdfast.examples.micronaut;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.holdfast.rig.LocalRedis;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.client.BlockingHttpClient;
import io.micronaut.http.client.HttpClient;
import io.micronaut.http.client.annotation.Client;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.micronaut.test.support.TestPropertyProvider;
import jakarta.inject.Inject;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@MicronautTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OrdersTest implements TestPropertyProvider {

    private final LocalRedis redis = LocalRedis.start();

    @Inject
    @Client("/")
    HttpClient client;

    @Override
    public Map<String, String> getProperties() {
        // Redis has just started, so the first request waits for the grace period.
        return Map.of(
                "holdfast.uri", redis.uri(),
                "micronaut.server.host", "127.0.0.1",
                "micronaut.http.client.read-timeout", "60s");
    }

    @AfterAll
    void stop() {
        redis.close();
    }

    @Test
    void aRequestHoldsTheLockOfItsOrder() {
        assertTrue(redis.command("CLIENT", "LIST").contains("name=holdfast"), "connected before the first request");
        BlockingHttpClient orders = client.toBlocking();
        assertTrue(orders.retrieve(HttpRequest.POST("/orders/42/pay", "")).startsWith("paid with token "));
        assertTrue(orders.retrieve(HttpRequest.POST("/orders/42/ship", "")).startsWith("shipped with token "));
    }
}
