package dev.holdfast.lock.engine;

import dev.holdfast.lock.internal.Deadline;
import dev.holdfast.lock.spi.OwnerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The current store leases of one resource: one at most for an exclusive name, but thousands for a client that holds the
 * permits of a semaphore one by one. So the leases are searched only when a deadline may have passed.
 *
 * <p>Used under the resource's mutex only.
 */
final class StoreLeases {

    /** Mutable only with two leases or more: most names have one, and a client may hold thousands of names. */
    private Map<OwnerId, StoreLease> all = Map.of();

    /** The lease that began last. */
    private @Nullable StoreLease latest;

    /** A lower bound for the deadlines of several leases. A deadline that moves to an earlier time has to be reported. */
    private @Nullable Deadline first;

    private int permits;

    void add(StoreLease storeLease) {
        if (all.isEmpty()) {
            all = Map.of(storeLease.owner, storeLease);
            first = null;
        } else {
            if (all.size() == 1) {
                all.values().forEach(this::lowerBound);
                all = new LinkedHashMap<>(all);
            }
            all.put(storeLease.owner, storeLease);
            lowerBound(storeLease);
        }
        latest = storeLease;
        permits += storeLease.owner.mode().weight();
    }

    /** Makes the bound cover the present deadline of this lease. */
    void lowerBound(StoreLease storeLease) {
        Deadline deadline = storeLease.deadline();
        if (first == null || first.isAfter(deadline)) first = deadline;
    }

    /** Returns false if the lease is not among these. */
    boolean remove(StoreLease storeLease) {
        if (latest == storeLease) latest = null;
        if (all.get(storeLease.owner) != storeLease) return false;
        if (all.size() > 2) all.remove(storeLease.owner);
        else all = others(storeLease);
        permits -= storeLease.owner.mode().weight();
        return true;
    }

    /** The lease that remains when this one of two is removed, or none. */
    private Map<OwnerId, StoreLease> others(StoreLease removed) {
        for (StoreLease other : all.values()) if (other != removed) return Map.of(other.owner, other);
        return Map.of();
    }

    int permits() {
        return permits;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    Collection<StoreLease> all() {
        return all.values();
    }

    @Nullable
    StoreLease of(OwnerId owner) {
        return all.get(owner);
    }

    /** The leases whose deadline has passed. */
    List<StoreLease> over(long now) {
        StoreLease only = all.size() == 1 ? latest : null;
        if (only != null) return only.deadline().isOver(now) ? List.of(only) : List.of();
        if (first == null || !first.isOver(now)) return List.of();
        first = null;
        List<StoreLease> over = new ArrayList<>();
        for (StoreLease storeLease : all.values()) {
            Deadline deadline = storeLease.deadline();
            if (deadline.isOver(now)) over.add(storeLease);
            else if (first == null || first.isAfter(deadline)) first = deadline;
        }
        return over;
    }
}
