package dev.holdfast.lock.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;

class CallersTest {

    /** Surefire sets the scheduler's properties only after the JVM has started. */
    @Test
    void theProfileVirtualAloneRunsTestsOnVirtualThreadsWithOneCarrier() {
        boolean isProfileOn = Boolean.getBoolean("holdfast.callers.virtual");
        assertThat(Thread.currentThread().isVirtual()).isEqualTo(isProfileOn);
        if (isProfileOn)
            assertThat(ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                            .getParallelism())
                    .isOne();
    }
}
