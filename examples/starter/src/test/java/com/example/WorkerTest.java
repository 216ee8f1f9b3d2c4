package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.holdfast.Holdfast;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Needs no Redis. */
@Timeout(60)
class WorkerTest {

    private final Batch batch = new Batch();

    @Test
    void threeWorkersDoEachJobOnce() throws Exception {
        try (Holdfast holdfast = Holdfast.inMemory()) {
            batch.runOn(holdfast, holdfast, holdfast);
            batch.assertEachJobWasDoneOnce();
        }
    }

    @Test
    void aJobIsRetriedAfterTheGatewayThrows() throws Exception {
        AtomicBoolean failed = new AtomicBoolean();
        Worker.Gateway flaky = (job, account, token) -> {
            if (job == 7 && !failed.getAndSet(true)) throw new IllegalStateException("the gateway is down");
            batch.charge(job, account, token);
        };
        try (Holdfast holdfast = Holdfast.inMemory()) {
            Batch.run(Worker::new, flaky, holdfast, holdfast, holdfast);
            batch.assertEachJobWasDoneOnce();
        }
    }

    @Test
    void othersDoTheJobOfAWorkerThatDied() throws Exception {
        Worker.Gateway fatal = (job, account, token) -> {
            throw new InterruptedException("dies in the middle of a job");
        };
        try (Holdfast holdfast = Holdfast.inMemory()) {
            assertThrows(InterruptedException.class, () -> new Worker().run(holdfast, "test", fatal));
            batch.runOn(holdfast, holdfast);
            batch.assertEachJobWasDoneOnce();
        }
    }

    @Test
    void aStoppedWorkerFinishesItsJobAndLeavesTheRestToOthers() throws Exception {
        try (Holdfast holdfast = Holdfast.inMemory()) {
            Worker worker = new Worker();
            long done = worker.run(holdfast, "test", (job, account, token) -> {
                worker.stopping = true; // Ctrl-C in the middle of a job
                batch.charge(job, account, token);
            });
            assertEquals(1, done);

            batch.runOn(holdfast, holdfast);
            batch.assertEachJobWasDoneOnce();
        }
    }
}
