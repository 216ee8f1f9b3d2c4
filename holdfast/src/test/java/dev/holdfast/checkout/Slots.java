package dev.holdfast.checkout;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.Reservation;
import java.time.Duration;
import java.util.Optional;

/** A recipe of docs/features/checkouts.md: permits that any instance can extend or release by their id. */
final class Slots {
    private final BoundedCounter counter; // thread-safe

    Slots(Holdfast holdfast, String name, int limit) {
        counter = holdfast.bounded("slots:" + name, -limit, 0); // counts down from 0, so it needs no initialization
    }

    /** Returns the slot's id, or empty if all slots are in use. Does not wait. */
    Optional<String> take(Duration ttl) {
        return counter.reserve(1, ttl).map(Reservation::id);
    }

    /** Restarts the TTL. Returns false if the slot has expired, or was released or lost. */
    boolean extend(String id) {
        return counter.reservation(id).renew();
    }

    /** A repeated or late call frees no other slot. */
    void release(String id) {
        counter.reservation(id).cancel();
    }
}
