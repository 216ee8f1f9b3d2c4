package dev.holdfast.lock.quorum;

import dev.holdfast.lock.contract.Binding;
import dev.holdfast.lock.contract.FencingContract;
import dev.holdfast.lock.contract.ForceReleaseContract;
import dev.holdfast.lock.contract.FullLeaseContract;
import dev.holdfast.lock.contract.LockBadInputContract;
import dev.holdfast.lock.contract.LockContract;
import dev.holdfast.lock.contract.LockFairnessContract;
import dev.holdfast.lock.contract.LockFixture;
import dev.holdfast.lock.contract.LockWaitContract;
import dev.holdfast.lock.contract.MinimumHoldContract;
import dev.holdfast.lock.contract.NamesContract;
import dev.holdfast.lock.contract.ScopedCallContract;
import dev.holdfast.lock.contract.TryAfterReleaseContract;
import dev.holdfast.lock.contract.YieldRequestContract;
import dev.holdfast.lock.memory.QuorumFixture;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contracts of locks with three members. */
class QuorumOfThreeContracts {

    @ExtendWith(LocksOnly.class)
    interface OfThree extends Binding {

        @Override
        default LockFixture open() {
            return new QuorumFixture(3);
        }
    }

    static class Fencing extends FencingContract implements OfThree {}

    static class ForceRelease extends ForceReleaseContract implements OfThree {}

    static class Lock extends LockContract implements OfThree {}

    static class LockBadInput extends LockBadInputContract implements OfThree {}

    static class LockFairness extends LockFairnessContract implements OfThree {}

    static class FullLease extends FullLeaseContract implements OfThree {}

    static class LockWait extends LockWaitContract implements OfThree {}

    static class MinimumHold extends MinimumHoldContract implements OfThree {}

    static class Names extends NamesContract implements OfThree {}

    static class YieldRequest extends YieldRequestContract implements OfThree {}

    static class ScopedCall extends ScopedCallContract implements OfThree {}

    static class TryAfterRelease extends TryAfterReleaseContract implements OfThree {}
}
