package com.example;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.holdfast.Holdfast;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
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
        redis = new GenericContainer<>("redis:8.6")
                // Redis restarts inside the container, because a restarted container would get another port.
                .withCommand("sh", "-c", "while true; do redis-server --protected-mode no; sleep 3; done")
                .withExposedPorts(6379);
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
    void aRestartOfRedisLosesNoJob() throws Exception {
        Batch batch = new Batch();
        AtomicBoolean restarted = new AtomicBoolean();
        Worker.Gateway gateway = (job, account, token) -> {
            if (job == 100 && !restarted.getAndSet(true))
                assertDoesNotThrow(() -> redis.execInContainer("redis-cli", "shutdown", "nosave"));
            batch.charge(job, account, token);
        };
        try (Holdfast holdfast = Holdfast.builder(uri).patience(Duration.ofSeconds(2)).connect()) {
            Batch.run(Worker::new, gateway, holdfast, holdfast, holdfast);
        }
        batch.assertNoJobWasLost();
    }
}
