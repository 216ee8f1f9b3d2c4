package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.internal.AcquisitionListener;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcquisitionListenerTest {

    private final LockListener marked = new AcquisitionListener() {};

    private static List<String> eventsOf(LockListener listener) {
        List<String> received = new ArrayList<>();
        List<Runnable> callbacks = new ArrayList<>();
        ClientEvents events = new ClientEvents(listener, null, callbacks::add);
        events.report(each -> received.add("direct"));
        events.reportLater(each -> received.add("queued"));
        List.copyOf(callbacks).forEach(Runnable::run);
        return received;
    }

    @Test
    void noEventIsQueuedForItAlone() {
        assertThat(eventsOf(marked)).containsExactly("direct");
    }

    @Test
    void anOrdinaryListenerBesideItGetsTheQueuedEvents() {
        assertThat(eventsOf(marked.andThen(new LockListener() {}))).containsExactly("direct", "queued");
    }
}
