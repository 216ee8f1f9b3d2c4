package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.holdfast.Holdfast;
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
