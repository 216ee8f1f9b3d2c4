package dev.holdfast.testing;

import dev.holdfast.lock.contract.Binding;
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
import dev.holdfast.lock.contract.TryAfterReleaseContract;
import dev.holdfast.lock.contract.YieldRequestContract;
import org.junit.jupiter.api.Tag;

/** The server of the test support does what Redis does: it keeps the same contracts. */
class TestServerLockContracts {

    @Tag("long")
    interface OnTestServer extends Binding {

        @Override
        default LockFixture open() {
            return new ServerFixture();
        }
    }

    static class Lock extends LockContract implements OnTestServer {}

    static class LockFairness extends LockFairnessContract implements OnTestServer {}

    static class FullLease extends FullLeaseContract implements OnTestServer {}

    static class Lease extends LeaseContract implements OnTestServer {}

    static class LeaseStore extends LeaseStoreContract implements OnTestServer {}

    static class Fencing extends FencingContract implements OnTestServer {}

    static class JavaLock extends JavaLockContract implements OnTestServer {}

    static class MultiLock extends MultiLockContract implements OnTestServer {}

    static class Semaphore extends SemaphoreContract implements OnTestServer {}

    static class ReadWrite extends ReadWriteContract implements OnTestServer {}

    static class Conversion extends ConversionContract implements OnTestServer {}

    static class ForceRelease extends ForceReleaseContract implements OnTestServer {}

    static class SharedStore extends SharedStoreContract implements OnTestServer {}

    static class Closing extends ClosingContract implements OnTestServer {}

    static class DeadWaiter extends DeadWaiterContract implements OnTestServer {}

    static class Deadlock extends DeadlockContract implements OnTestServer {}

    static class Inspection extends InspectionContract implements OnTestServer {}

    static class JavaReadWriteLock extends JavaReadWriteLockContract implements OnTestServer {}

    static class LeaderElection extends LeaderElectionContract implements OnTestServer {}

    static class LeaderListener extends LeaderListenerContract implements OnTestServer {}

    static class LeaderTask extends LeaderTaskContract implements OnTestServer {}

    static class LeaseFault extends LeaseFaultContract implements OnTestServer {}

    static class LockBadInput extends LockBadInputContract implements OnTestServer {}

    static class LockCancellation extends LockCancellationContract implements OnTestServer {}

    static class LockListener extends LockListenerContract implements OnTestServer {}

    static class LockWait extends LockWaitContract implements OnTestServer {}

    static class MinimumHold extends MinimumHoldContract implements OnTestServer {}

    static class Names extends NamesContract implements OnTestServer {}

    static class ObservedLeader extends ObservedLeaderContract implements OnTestServer {}

    static class ReadWriteFault extends ReadWriteFaultContract implements OnTestServer {}

    static class Reconnect extends ReconnectContract implements OnTestServer {}

    static class Retention extends RetentionContract implements OnTestServer {}

    static class RunOnce extends RunOnceContract implements OnTestServer {}

    static class SemaphoreFault extends SemaphoreFaultContract implements OnTestServer {}

    static class SemaphoreSize extends SemaphoreSizeContract implements OnTestServer {}

    static class Serial extends SerialContract implements OnTestServer {}

    static class SerialThreads extends SerialThreadsContract implements OnTestServer {}

    static class YieldRequest extends YieldRequestContract implements OnTestServer {}

    static class ScopedCall extends ScopedCallContract implements OnTestServer {}

    static class BoundedWait extends BoundedWaitContract implements OnTestServer {}

    static class TryAfterRelease extends TryAfterReleaseContract implements OnTestServer {}
}
