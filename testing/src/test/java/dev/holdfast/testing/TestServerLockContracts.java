package dev.holdfast.testing;

import dev.holdfast.lock.contract.Binding;
import dev.holdfast.lock.contract.ClosingContract;
import dev.holdfast.lock.contract.ConversionContract;
import dev.holdfast.lock.contract.DeadWaiterContract;
import dev.holdfast.lock.contract.FencingContract;
import dev.holdfast.lock.contract.ForceReleaseContract;
import dev.holdfast.lock.contract.FullLeaseContract;
import dev.holdfast.lock.contract.JavaLockContract;
import dev.holdfast.lock.contract.LeaseContract;
import dev.holdfast.lock.contract.LeaseStoreContract;
import dev.holdfast.lock.contract.LockContract;
import dev.holdfast.lock.contract.LockFairnessContract;
import dev.holdfast.lock.contract.LockFixture;
import dev.holdfast.lock.contract.MultiLockContract;
import dev.holdfast.lock.contract.ReadWriteContract;
import dev.holdfast.lock.contract.SemaphoreContract;
import dev.holdfast.lock.contract.SharedStoreContract;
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
}
