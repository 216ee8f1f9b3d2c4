package dev.holdfast.lock.redis;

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

/** The contracts on a Redis. */
class RedisContracts {

    @Tag("slow")
    @Tag("long")
    static class Closing extends ClosingContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class Conversion extends ConversionContract implements OnRedis {}

    @Tag("long")
    static class DeadWaiter extends DeadWaiterContract implements OnRedis {}

    @Tag("long")
    static class Deadlock extends DeadlockContract implements OnRedis {}

    @Tag("slow")
    static class Fencing extends FencingContract implements OnRedis {}

    @Tag("long")
    static class ForceRelease extends ForceReleaseContract implements OnRedis {}

    @Tag("long")
    static class Inspection extends InspectionContract implements OnRedis {}

    @Tag("long")
    static class JavaLock extends JavaLockContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class JavaReadWriteLock extends JavaReadWriteLockContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class LeaderElection extends LeaderElectionContract implements OnRedis {}

    @Tag("long")
    static class LeaderListener extends LeaderListenerContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class LeaderTask extends LeaderTaskContract implements OnRedis {}

    @Tag("slow")
    static class Lease extends LeaseContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class LeaseFault extends LeaseFaultContract implements OnRedis {}

    @Tag("long")
    static class LeaseStore extends LeaseStoreContract implements OnRedis {}

    static class Lock extends LockContract implements OnRedis {}

    static class LockBadInput extends LockBadInputContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class LockCancellation extends LockCancellationContract implements OnRedis {}

    static class LockFairness extends LockFairnessContract implements OnRedis {}

    static class FullLease extends FullLeaseContract implements OnRedis {}

    @Tag("long")
    static class LockListener extends LockListenerContract implements OnRedis {}

    @Tag("slow")
    static class LockWait extends LockWaitContract implements OnRedis {}

    @Tag("slow")
    static class MinimumHold extends MinimumHoldContract implements OnRedis {}

    @Tag("long")
    static class MultiLock extends MultiLockContract implements OnRedis {}

    @Tag("long")
    static class Names extends NamesContract implements OnRedis {}

    static class ObservedLeader extends ObservedLeaderContract implements OnRedis {}

    @Tag("long")
    static class ReadWrite extends ReadWriteContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class ReadWriteFault extends ReadWriteFaultContract implements OnRedis {}

    @Tag("long")
    static class Reconnect extends ReconnectContract implements OnRedis {}

    @Tag("long")
    static class Retention extends RetentionContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class RunOnce extends RunOnceContract implements OnRedis {}

    static class Semaphore extends SemaphoreContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class SemaphoreFault extends SemaphoreFaultContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class SemaphoreSize extends SemaphoreSizeContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class Serial extends SerialContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class SerialThreads extends SerialThreadsContract implements OnRedis {}

    @Tag("slow")
    @Tag("long")
    static class SharedStore extends SharedStoreContract implements OnRedis {}

    static class YieldRequest extends YieldRequestContract implements OnRedis {}

    @Tag("long")
    static class ScopedCall extends ScopedCallContract implements OnRedis {}

    static class BoundedWait extends BoundedWaitContract implements OnRedis {}

    @Tag("long")
    static class TryAfterRelease extends TryAfterReleaseContract implements OnRedis {}
}
