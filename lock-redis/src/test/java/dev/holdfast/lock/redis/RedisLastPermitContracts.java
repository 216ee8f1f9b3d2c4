package dev.holdfast.lock.redis;

import dev.holdfast.lock.contract.Exclusive;
import dev.holdfast.lock.contract.FullLeaseContract;
import dev.holdfast.lock.contract.LeaseContract;
import dev.holdfast.lock.contract.LeaseFaultContract;
import dev.holdfast.lock.contract.LockBadInputContract;
import dev.holdfast.lock.contract.LockCancellationContract;
import dev.holdfast.lock.contract.LockContract;
import dev.holdfast.lock.contract.LockFairnessContract;
import dev.holdfast.lock.contract.LockListenerContract;
import dev.holdfast.lock.contract.LockWaitContract;
import dev.holdfast.lock.contract.MinimumHoldContract;
import org.junit.jupiter.api.Tag;

/** The contracts of a lock, run on the last permit of a semaphore. */
class RedisLastPermitContracts {

    interface LastPermit extends OnRedis {

        @Override
        default Exclusive subject() {
            return Exclusive.LAST_PERMIT;
        }
    }

    @Tag("slow")
    @Tag("long")
    static class Lease extends LeaseContract implements LastPermit {}

    @Tag("slow")
    @Tag("long")
    static class LeaseFault extends LeaseFaultContract implements LastPermit {}

    @Tag("slow")
    @Tag("long")
    static class Lock extends LockContract implements LastPermit {}

    @Tag("slow")
    @Tag("long")
    static class LockBadInput extends LockBadInputContract implements LastPermit {}

    @Tag("slow")
    @Tag("long")
    static class LockCancellation extends LockCancellationContract implements LastPermit {}

    @Tag("slow")
    @Tag("long")
    static class LockFairness extends LockFairnessContract implements LastPermit {}

    @Tag("long")
    static class FullLease extends FullLeaseContract implements LastPermit {}

    @Tag("slow")
    @Tag("long")
    static class LockListener extends LockListenerContract implements LastPermit {}

    @Tag("slow")
    @Tag("long")
    static class LockWait extends LockWaitContract implements LastPermit {}

    @Tag("slow")
    @Tag("long")
    static class MinimumHold extends MinimumHoldContract implements LastPermit {}
}
