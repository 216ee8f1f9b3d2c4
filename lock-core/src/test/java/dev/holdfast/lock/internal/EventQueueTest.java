package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.testing.Logs;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventQueueTest {

    private final Queue<Runnable> executor = new ArrayDeque<>();
    private final EventQueue queue = new EventQueue("the receiver", executor::add, 3, 200);
    private final List<Integer> delivered = new ArrayList<>();

    private void runAll() {
        while (!executor.isEmpty()) executor.remove().run();
    }

    @Test
    void aBacklogTakesABoundedNumberOfThreadsAndKeepsItsOrder() {
        IntStream.range(0, 1000).forEach(i -> queue.add(() -> delivered.add(i)));
        assertThat(executor).hasSize(3);
        runAll();
        assertThat(delivered).isEqualTo(IntStream.range(0, 1000).boxed().toList());
    }

    @Test
    void aFullQueueDropsOnlyWhatMayBeDroppedAndLogsTheCount() {
        try (Logs logs = Logs.of(EventQueue.class.getName())) {
            IntStream.range(0, 250).forEach(i -> queue.offer(() -> delivered.add(i)));
            queue.add(() -> delivered.add(-1));
            runAll();
            assertThat(delivered).hasSize(201).endsWith(199, -1);
            assertThat(logs.messages())
                    .containsExactly("the receiver is too slow: 50 events were dropped from its queue");
        }
    }

    @Test
    void aBacklogLetsOtherTasksOfTheExecutorRun() {
        IntStream.range(0, 1000).forEach(i -> queue.add(() -> delivered.add(i)));
        executor.add(() -> delivered.add(-1));
        runAll();
        assertThat(delivered.indexOf(-1)).isLessThan(200);
    }

    @Test
    void eventsThatThrowCostNoWorker() {
        for (int i = 0; i < 5; i++)
            queue.add(() -> {
                throw new AssertionError("expected");
            });
        runAll();
        queue.add(() -> delivered.add(1));
        runAll();
        assertThat(delivered).containsExactly(1);
    }
}
