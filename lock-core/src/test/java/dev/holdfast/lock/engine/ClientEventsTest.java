package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockListener;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientEventsTest {

    private final List<Runnable> executor = new ArrayList<>();

    @Test
    void aLaterEventRunsOnlyOnTheExecutor() {
        List<LockListener> notified = new ArrayList<>();
        new ClientEvents(new LockListener() {}, null, executor::add).reportLater(notified::add);
        assertThat(notified).isEmpty();
        executor.get(0).run();
        assertThat(notified).hasSize(1);
    }

    @Test
    void withoutAListenerAnEventCostsNoTask() {
        new ClientEvents(null, null, executor::add).reportLater(listener -> {});
        assertThat(executor).isEmpty();
    }
}
