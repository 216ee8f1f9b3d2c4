package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** If guarded work fills the heap, any allocation before the release fails, and the lock would be renewed for ever. */
class FullHeapTest {

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void aCallReachesItsReleaseWithoutAllocating() {
        try (Holdfast holdfast = Holdfast.inMemory()) {
            // The first call links its classes.
            bytesUntilTheRelease(holdfast);
            assertThat(bytesUntilTheRelease(holdfast)).isZero();
        }
    }

    private long bytesUntilTheRelease(Holdfast holdfast) {
        AtomicLong atRelease = new AtomicLong();
        Entry entry = new Entry(
                new Demand(
                        GuardedClient.of(holdfast),
                        "test",
                        List.of(Subject.lock("export")),
                        names -> LeaseSource.locks(holdfast, names, LeaseOptions.defaults()),
                        true,
                        null,
                        false),
                HeldLeases::find);
        entry.add((Lease) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Lease.class}, (lease, method, arguments) -> {
                    atRelease.set(threads.getCurrentThreadAllocatedBytes());
                    return ReleaseOutcome.RELEASED;
                }));
        var outer = HeldLeases.enter(entry);

        long afterTheWork = threads.getCurrentThreadAllocatedBytes();
        HeldLeases.leave(outer);
        entry.leave();
        return atRelease.get() - afterTheWork;
    }
}
