package dev.holdfast.lock.memory;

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

/** The contracts of a lock, applied to the last permit of a semaphore. */
class InMemoryLastPermitContracts {

    @Tag("long")
    interface LastPermit extends InMemory {

        @Override
        default Exclusive subject() {
            return Exclusive.LAST_PERMIT;
        }
    }

    static class FullLease extends FullLeaseContract implements LastPermit {}

    static class Lease extends LeaseContract implements LastPermit {}

    static class LeaseFault extends LeaseFaultContract implements LastPermit {}

    static class Lock extends LockContract implements LastPermit {}

    static class LockBadInput extends LockBadInputContract implements LastPermit {}

    static class LockCancellation extends LockCancellationContract implements LastPermit {}

    static class LockFairness extends LockFairnessContract implements LastPermit {}

    static class LockListener extends LockListenerContract implements LastPermit {}

    static class LockWait extends LockWaitContract implements LastPermit {}

    static class MinimumHold extends MinimumHoldContract implements LastPermit {}
}
