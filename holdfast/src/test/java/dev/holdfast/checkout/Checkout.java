package dev.holdfast.checkout;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.version.Versioned;
import dev.holdfast.counter.version.VersionedOptions;
import dev.holdfast.counter.version.VersionedValue;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongPredicate;

final class Checkout {
    private final VersionedValue<String> value; // thread-safe

    Checkout(Holdfast holdfast, String name, Duration ttl) { // no I/O
        VersionedOptions options = VersionedOptions.defaults().withExpiry(ttl);
        value = VersionedValue.on(holdfast.counters(), "checkout:" + name, Codec.text(), options);
    }

    /** Returns false if somebody else holds the checkout. The holder may repeat the call. */
    boolean take(String holder) {
        return value.setIfAbsent(holder).isPresent() || extend(holder);
    }

    /** Restarts the TTL. Returns false if this holder no longer has the checkout. */
    boolean extend(String holder) {
        return writeIfHeld(
                holder, version -> value.compareAndSet(version, holder).isPresent());
    }

    /** Does nothing if this holder no longer has the checkout. */
    void release(String holder) {
        writeIfHeld(holder, value::remove);
    }

    Optional<String> holder() {
        return value.read().value();
    }

    private boolean writeIfHeld(String holder, LongPredicate write) {
        while (true) { // repeats after a concurrent write, such as a second heartbeat
            Versioned<String> current = value.read();
            if (!current.value().equals(Optional.of(holder))) return false;
            if (write.test(current.version())) return true;
        }
    }
}
