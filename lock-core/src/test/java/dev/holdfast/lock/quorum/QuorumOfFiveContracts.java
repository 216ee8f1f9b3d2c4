package dev.holdfast.lock.quorum;

import dev.holdfast.lock.contract.Binding;
import dev.holdfast.lock.contract.ClosingContract;
import dev.holdfast.lock.contract.DeadWaiterContract;
import dev.holdfast.lock.contract.FencingContract;
import dev.holdfast.lock.contract.ForceReleaseContract;
import dev.holdfast.lock.contract.FullLeaseContract;
import dev.holdfast.lock.contract.InspectionContract;
import dev.holdfast.lock.contract.JavaLockContract;
import dev.holdfast.lock.contract.LeaderElectionContract;
import dev.holdfast.lock.contract.LeaderListenerContract;
import dev.holdfast.lock.contract.LeaderTaskContract;
import dev.holdfast.lock.contract.LeaseContract;
import dev.holdfast.lock.contract.LeaseFaultContract;
import dev.holdfast.lock.contract.LockCancellationContract;
import dev.holdfast.lock.contract.LockContract;
import dev.holdfast.lock.contract.LockFairnessContract;
import dev.holdfast.lock.contract.LockFixture;
import dev.holdfast.lock.contract.LockListenerContract;
import dev.holdfast.lock.contract.LockWaitContract;
import dev.holdfast.lock.contract.MinimumHoldContract;
import dev.holdfast.lock.contract.MultiLockContract;
import dev.holdfast.lock.contract.ObservedLeaderContract;
import dev.holdfast.lock.contract.RunOnceContract;
import dev.holdfast.lock.contract.SerialContract;
import dev.holdfast.lock.contract.SerialThreadsContract;
import dev.holdfast.lock.memory.QuorumFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contracts of locks, and of features built on locks, with five members. */
class QuorumOfFiveContracts {

    @Tag("topology")
    @ExtendWith(LocksOnly.class)
    interface OfFive extends Binding {

        @Override
        default LockFixture open() {
            return new QuorumFixture(5);
        }
    }

    static class Closing extends ClosingContract implements OfFive {}

    static class DeadWaiter extends DeadWaiterContract implements OfFive {}

    static class Fencing extends FencingContract implements OfFive {}

    static class ForceRelease extends ForceReleaseContract implements OfFive {}

    static class FullLease extends FullLeaseContract implements OfFive {}

    static class Inspection extends InspectionContract implements OfFive {}

    static class JavaLock extends JavaLockContract implements OfFive {}

    static class LeaderElection extends LeaderElectionContract implements OfFive {}

    static class LeaderListener extends LeaderListenerContract implements OfFive {}

    static class LeaderTask extends LeaderTaskContract implements OfFive {}

    static class Lease extends LeaseContract implements OfFive {}

    static class LeaseFault extends LeaseFaultContract implements OfFive {}

    static class Lock extends LockContract implements OfFive {}

    static class LockCancellation extends LockCancellationContract implements OfFive {}

    static class LockFairness extends LockFairnessContract implements OfFive {}

    static class LockListener extends LockListenerContract implements OfFive {}

    static class LockWait extends LockWaitContract implements OfFive {}

    static class MinimumHold extends MinimumHoldContract implements OfFive {}

    static class MultiLock extends MultiLockContract implements OfFive {}

    static class ObservedLeader extends ObservedLeaderContract implements OfFive {}

    static class RunOnce extends RunOnceContract implements OfFive {}

    static class Serial extends SerialContract implements OfFive {}

    static class SerialThreads extends SerialThreadsContract implements OfFive {}
}
