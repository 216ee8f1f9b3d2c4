package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.HoldfastException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;

/** Starts a real Redis with Testcontainers. */
@Tag("containers")
@Timeout(120)
class WorkerOnRedisTest {

    private GenericContainer<?> redis;
    private String uri;

    @BeforeEach
    void startRedis() {
        if (!DockerClientFactory.instance().isDockerAvailable()) {
            String reason = "skipped: Testcontainers found no Docker";
            System.out.println(reason); // Maven's console shows no reason for a skipped test
            abort(reason);
        }
        redis = new GenericContainer<>("redis:8.6").withExposedPorts(6379);
        redis.start();
        uri = "redis://" + redis.getHost() + ":" + redis.getMappedPort(6379);
    }

    @AfterEach
    void stopRedis() {
        if (redis != null) redis.stop();
    }

    @Test
    void threeInstancesDoEachJobOnce() throws Exception {
        try (Holdfast one = Holdfast.connect(uri);
                Holdfast two = Holdfast.connect(uri);
                Holdfast three = Holdfast.connect(uri)) {
            Batch batch = new Batch();
            batch.runOn(one, two, three);
            batch.assertEachJobWasDoneOnce();
        }
    }

    @Test
    void aWorkerStopsWhenRedisIsDown() {
        List<Long> charged = new ArrayList<>();
        Worker.Gateway gateway = (job, account, token) -> {
            charged.add(job);
            redis.stop();
        };
        try (Holdfast holdfast = Holdfast.builder(uri).patience(Duration.ofSeconds(2)).connect()) {
            assertThrows(HoldfastException.class, () -> new Worker().run(holdfast, "test", gateway));
        }
        assertEquals(List.of(1L), charged);
    }
}
