package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The starter's worker with real processes. These tests need the rig, so they are not copied with the starter. */
@Tag("long")
@Timeout(180)
class WorkerRecoveryTest {

    private static final Duration STARTUP = Duration.ofSeconds(60);

    private final Batch batch = new Batch();

    /** Blocks in its first job until it is killed, or the test's JVM ends. */
    static final class Victim {

        private Victim() {}

        public static void main(String[] args) throws InterruptedException {
            new Worker().run(Holdfast.connect(args[0]), "test", (job, account, token) -> {
                System.out.println("charging " + account);
                try {
                    Runtime.getRuntime().halt(System.in.read());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    @Test
    void othersDoTheJobOfAKilledInstance() throws Exception {
        try (LocalRedis redis = LocalRedis.start();
                ChildJvm victim = ChildJvm.start(null, ChildJvm.SHORT_LIVED, Victim.class, redis.uri());
                Holdfast one = Holdfast.connect(redis.uri());
                Holdfast two = Holdfast.connect(redis.uri())) {
            victim.await("charging", STARTUP);
            victim.kill();
            // Saves the 30 s until the victim's lease expires.
            assertThat(one.inspector().forceRelease(Kind.LOCK, "account:0", "test"))
                    .isTrue();
            batch.runOn(one, two);
            batch.assertEachJobWasDoneOnce();
        }
    }

    @Test
    void anOutageBeyondTheRetryTimeoutLosesNoJobAndEndsNoInstance() throws Exception {
        try (LocalRedis redis = LocalRedis.startProcess();
                Holdfast one = impatient(redis);
                Holdfast two = impatient(redis);
                Holdfast three = impatient(redis)) {
            AtomicBoolean killed = new AtomicBoolean();
            AtomicBoolean restarted = new AtomicBoolean();
            CountDownLatch allFailed = new CountDownLatch(3);
            Supplier<Worker> workers = () -> new Worker() {
                @Override
                void backOff(String account, RuntimeException failure) throws InterruptedException {
                    if (!killed.get()) return;
                    allFailed.countDown();
                    allFailed.await();
                    if (!restarted.getAndSet(true)) redis.restart();
                }
            };
            Worker.Gateway gateway = (job, account, token) -> {
                if (job == 100 && !killed.getAndSet(true)) redis.kill();
                batch.charge(job, account, token);
            };
            Batch.run(workers, gateway, one, two, three);
            assertThat(restarted).isTrue();
            batch.assertNoJobWasLost();
        }
    }

    @Test
    void theMetricsPortCanBeSet() throws Exception {
        int port = Ports.free();
        try (LocalRedis redis = LocalRedis.start();
                ChildJvm worker = ChildJvm.start(
                        null, List.of("-Dredis=" + redis.uri(), "-Dmetrics.port=" + port), Worker.class)) {
            assertThat(worker.await("metrics", STARTUP)).endsWith(":" + port + "/metrics");
        }
    }

    private static Holdfast impatient(LocalRedis redis) {
        return Holdfast.builder(redis.uri()).patience(Duration.ofSeconds(1)).connect();
    }
}
