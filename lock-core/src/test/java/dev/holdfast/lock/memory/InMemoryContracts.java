package dev.holdfast.lock.memory;

import dev.holdfast.lock.contract.BoundedWaitContract;
import dev.holdfast.lock.contract.ClosingContract;
import dev.holdfast.lock.contract.ConversionContract;
import dev.holdfast.lock.contract.DeadWaiterContract;
import dev.holdfast.lock.contract.DeadlockContract;
import dev.holdfast.lock.contract.FencingContract;
import dev.holdfast.lock.contract.ForceReleaseContract;
import dev.holdfast.lock.contract.FullLeaseContract;
import dev.holdfast.lock.contract.InspectionContract;
import dev.holdfast.lock.contract.JavaLockContract;
import dev.holdfast.lock.contract.JavaReadWriteLockContract;
import dev.holdfast.lock.contract.LeaderElectionContract;
import dev.holdfast.lock.contract.LeaderListenerContract;
import dev.holdfast.lock.contract.LeaderTaskContract;
import dev.holdfast.lock.contract.LeaseContract;
import dev.holdfast.lock.contract.LeaseFaultContract;
import dev.holdfast.lock.contract.LeaseStoreContract;
import dev.holdfast.lock.contract.LockBadInputContract;
import dev.holdfast.lock.contract.LockCancellationContract;
import dev.holdfast.lock.contract.LockContract;
import dev.holdfast.lock.contract.LockFairnessContract;
import dev.holdfast.lock.contract.LockFixture;
import dev.holdfast.lock.contract.LockListenerContract;
import dev.holdfast.lock.contract.LockWaitContract;
import dev.holdfast.lock.contract.MinimumHoldContract;
import dev.holdfast.lock.contract.MultiLockContract;
import dev.holdfast.lock.contract.NamesContract;
import dev.holdfast.lock.contract.ObservedLeaderContract;
import dev.holdfast.lock.contract.ReadWriteContract;
import dev.holdfast.lock.contract.ReadWriteFaultContract;
import dev.holdfast.lock.contract.ReconnectContract;
import dev.holdfast.lock.contract.RetentionContract;
import dev.holdfast.lock.contract.RunOnceContract;
import dev.holdfast.lock.contract.ScopedCallContract;
import dev.holdfast.lock.contract.SemaphoreContract;
import dev.holdfast.lock.contract.SemaphoreFaultContract;
import dev.holdfast.lock.contract.SemaphoreSizeContract;
import dev.holdfast.lock.contract.SerialContract;
import dev.holdfast.lock.contract.SerialThreadsContract;
import dev.holdfast.lock.contract.SharedStoreContract;
import dev.holdfast.lock.contract.SilentWaiterContract;
import dev.holdfast.lock.contract.TryAfterReleaseContract;
import dev.holdfast.lock.contract.YieldRequestContract;
import org.junit.jupiter.api.Tag;

/**
 * The contracts on the store in memory. The build runs each nested class for itself, in several processes. One of
 * them: {@code -Dtest='InMemoryContracts$Lease'}, or one test: {@code -Dtest='InMemoryContracts$Lease#name'}.
 */
class InMemoryContracts {

    static class Closing extends ClosingContract implements InMemory {}

    static class Conversion extends ConversionContract implements InMemory {}

    static class DeadWaiter extends DeadWaiterContract implements InMemory {}

    static class Deadlock extends DeadlockContract implements InMemory {}

    static class Fencing extends FencingContract implements InMemory {}

    static class ForceRelease extends ForceReleaseContract implements InMemory {}

    static class FullLease extends FullLeaseContract implements InMemory {}

    static class Inspection extends InspectionContract implements InMemory {}

    static class JavaLock extends JavaLockContract implements InMemory {}

    static class JavaReadWriteLock extends JavaReadWriteLockContract implements InMemory {}

    static class LeaderElection extends LeaderElectionContract implements InMemory {}

    static class LeaderListener extends LeaderListenerContract implements InMemory {}

    static class LeaderTask extends LeaderTaskContract implements InMemory {}

    static class Lease extends LeaseContract implements InMemory {}

    static class LeaseFault extends LeaseFaultContract implements InMemory {}

    static class LeaseStore extends LeaseStoreContract implements InMemory {}

    static class Lock extends LockContract implements InMemory {}

    static class LockBadInput extends LockBadInputContract implements InMemory {}

    static class LockCancellation extends LockCancellationContract implements InMemory {
        @Override
        protected int interrupts() {
            return 5000;
        }
    }

    static class LockFairness extends LockFairnessContract implements InMemory {}

    static class LockListener extends LockListenerContract implements InMemory {}

    static class LockWait extends LockWaitContract implements InMemory {}

    static class MinimumHold extends MinimumHoldContract implements InMemory {}

    static class MultiLock extends MultiLockContract implements InMemory {}

    static class Names extends NamesContract implements InMemory {}

    static class ObservedLeader extends ObservedLeaderContract implements InMemory {}

    static class ReadWrite extends ReadWriteContract implements InMemory {}

    static class ReadWriteFault extends ReadWriteFaultContract implements InMemory {}

    static class Reconnect extends ReconnectContract implements InMemory {}

    static class Retention extends RetentionContract implements InMemory {}

    @Tag("long")
    static class RunOnce extends RunOnceContract implements InMemory {}

    static class Semaphore extends SemaphoreContract implements InMemory {}

    static class SemaphoreFault extends SemaphoreFaultContract implements InMemory {}

    static class SemaphoreSize extends SemaphoreSizeContract implements InMemory {}

    static class Serial extends SerialContract implements InMemory {}

    static class SerialThreads extends SerialThreadsContract implements InMemory {}

    static class SharedStore extends SharedStoreContract implements InMemory {}

    static class SilentWaiter extends SilentWaiterContract implements InMemory {
        @Override
        public LockFixture open() {
            return InMemoryFixture.withoutListeners();
        }
    }

    static class YieldRequest extends YieldRequestContract implements InMemory {}

    static class ScopedCall extends ScopedCallContract implements InMemory {}

    static class BoundedWait extends BoundedWaitContract implements InMemory {}

    static class TryAfterRelease extends TryAfterReleaseContract implements InMemory {}
}
