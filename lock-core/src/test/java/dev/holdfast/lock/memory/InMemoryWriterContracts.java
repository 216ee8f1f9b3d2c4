package dev.holdfast.lock.memory;

import dev.holdfast.lock.contract.Exclusive;
import dev.holdfast.lock.contract.FencingContract;
import dev.holdfast.lock.contract.FullLeaseContract;
import dev.holdfast.lock.contract.JavaLockContract;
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

/** The contracts of a lock, applied to the write side of a read/write lock. */
class InMemoryWriterContracts {

    @Tag("long")
    interface Writer extends InMemory {

        @Override
        default Exclusive subject() {
            return Exclusive.WRITER;
        }
    }

    static class Fencing extends FencingContract implements Writer {}

    static class FullLease extends FullLeaseContract implements Writer {}

    static class JavaLock extends JavaLockContract implements Writer {}

    static class Lease extends LeaseContract implements Writer {}

    static class LeaseFault extends LeaseFaultContract implements Writer {}

    static class Lock extends LockContract implements Writer {}

    static class LockBadInput extends LockBadInputContract implements Writer {}

    static class LockCancellation extends LockCancellationContract implements Writer {}

    static class LockFairness extends LockFairnessContract implements Writer {}

    static class LockListener extends LockListenerContract implements Writer {}

    static class LockWait extends LockWaitContract implements Writer {}

    static class MinimumHold extends MinimumHoldContract implements Writer {}
}
