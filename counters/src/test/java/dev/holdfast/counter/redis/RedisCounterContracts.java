package dev.holdfast.counter.redis;

import dev.holdfast.counter.contract.AtomicCounterContract;
import dev.holdfast.counter.contract.BoundedCounterContract;
import dev.holdfast.counter.contract.BufferedCounterContract;
import dev.holdfast.counter.contract.ChangedLimitContract;
import dev.holdfast.counter.contract.ChangedMaximumContract;
import dev.holdfast.counter.contract.CounterStoreContract;
import dev.holdfast.counter.contract.IdSequenceContract;
import dev.holdfast.counter.contract.RateLimiterContract;
import dev.holdfast.counter.contract.ReservationContract;
import dev.holdfast.counter.contract.WindowedCounterContract;
import org.junit.jupiter.api.Tag;

/** The contracts of counters on a Redis. Some others are classes of their own beside this one, with further tests. */
class RedisCounterContracts {

    static class AtomicCounter extends AtomicCounterContract implements OnRedis {}

    @Tag("long")
    static class BoundedCounter extends BoundedCounterContract implements OnRedis {}

    static class BufferedCounter extends BufferedCounterContract implements OnRedis {}

    @Tag("long")
    static class ChangedLimit extends ChangedLimitContract implements OnRedis {}

    static class ChangedMaximum extends ChangedMaximumContract implements OnRedis {}

    static class CounterStore extends CounterStoreContract implements OnRedis {}

    static class IdSequence extends IdSequenceContract implements OnRedis {}

    static class RateLimiter extends RateLimiterContract implements OnRedis {}

    @Tag("long")
    static class Reservation extends ReservationContract implements OnRedis {}

    static class WindowedCounter extends WindowedCounterContract implements OnRedis {}
}
