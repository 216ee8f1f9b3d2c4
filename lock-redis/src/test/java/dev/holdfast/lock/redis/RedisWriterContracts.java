package dev.holdfast.lock.redis;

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

/** The contracts of a lock, run on the write lock of a read/write lock. */
class RedisWriterContracts {

    interface Writer extends OnRedis {

        @Override
        default Exclusive subject() {
            return Exclusive.WRITER;
        }
    }

    @Tag("slow")
    @Tag("long")
    static class Fencing extends FencingContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class JavaLock extends JavaLockContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class Lease extends LeaseContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class LeaseFault extends LeaseFaultContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class Lock extends LockContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class LockBadInput extends LockBadInputContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class LockCancellation extends LockCancellationContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class LockFairness extends LockFairnessContract implements Writer {}

    @Tag("long")
    static class FullLease extends FullLeaseContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class LockListener extends LockListenerContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class LockWait extends LockWaitContract implements Writer {}

    @Tag("slow")
    @Tag("long")
    static class MinimumHold extends MinimumHoldContract implements Writer {}
}
