package dev.holdfast.testing;

import dev.holdfast.counter.contract.AtomicCounterContract;
import dev.holdfast.counter.contract.BoundedCounterContract;
import dev.holdfast.counter.contract.BufferedCounterContract;
import dev.holdfast.counter.contract.ChangedLimitContract;
import dev.holdfast.counter.contract.ChangedMaximumContract;
import dev.holdfast.counter.contract.CounterBinding;
import dev.holdfast.counter.contract.CounterFixture;
import dev.holdfast.counter.contract.CounterStoreContract;
import dev.holdfast.counter.contract.IdSequenceContract;
import dev.holdfast.counter.contract.IdempotencyGuardContract;
import dev.holdfast.counter.contract.RateLimiterContract;
import dev.holdfast.counter.contract.ReservationContract;
import dev.holdfast.counter.contract.SequencerContract;
import dev.holdfast.counter.contract.VersionedValueContract;
import dev.holdfast.counter.contract.WindowedCounterContract;
import org.junit.jupiter.api.Tag;

/** The server of the test support does what Redis does: it keeps the same contracts. */
class TestServerCounterContracts {

    @Tag("long")
    interface OnTestServer extends CounterBinding {

        @Override
        default CounterFixture open() {
            return new CounterServerFixture();
        }
    }

    static class AtomicCounter extends AtomicCounterContract implements OnTestServer {}

    static class BoundedCounter extends BoundedCounterContract implements OnTestServer {}

    static class BufferedCounter extends BufferedCounterContract implements OnTestServer {}

    static class CounterStore extends CounterStoreContract implements OnTestServer {}

    static class IdSequence extends IdSequenceContract implements OnTestServer {}

    static class IdempotencyGuard extends IdempotencyGuardContract implements OnTestServer {}

    static class RateLimiter extends RateLimiterContract implements OnTestServer {}

    static class Reservation extends ReservationContract implements OnTestServer {}

    static class Sequencer extends SequencerContract implements OnTestServer {}

    static class VersionedValue extends VersionedValueContract implements OnTestServer {}

    static class WindowedCounter extends WindowedCounterContract implements OnTestServer {}

    static class ChangedLimit extends ChangedLimitContract implements OnTestServer {}

    static class ChangedMaximum extends ChangedMaximumContract implements OnTestServer {}
}
