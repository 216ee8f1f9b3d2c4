package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.client.Task.Write;
import dev.holdfast.examples.check.history.Recorder;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.lock.fence.InMemoryFenceGate;
import dev.holdfast.lock.fence.StaleTokenException;
import java.util.concurrent.locks.ReentrantLock;

/** What the locks protect. It takes writes in their order, and refuses those with an older token. */
final class Resource {

    private static final String WHO = "resource";

    private final InMemoryFenceGate gate = new InMemoryFenceGate();
    private final ReentrantLock withoutGate = new ReentrantLock();
    private final Recorder history;

    Resource(Recorder history) {
        this.history = history;
    }

    void write(Write write) {
        if (write.name().startsWith(Check.WRITES.twin() + '/')) {
            withoutGate.lock();
            try {
                history.add(WHO, What.TAKES, write.name(), write.token(), write.who());
            } finally {
                withoutGate.unlock();
            }
            return;
        }
        try {
            gate.run(write.name(), write.token(), () -> {
                history.add(WHO, What.TAKES, write.name(), write.token(), write.who());
                return true;
            });
        } catch (StaleTokenException late) {
            history.add(WHO, What.REFUSES, write.name(), write.token(), write.who());
        }
    }
}
