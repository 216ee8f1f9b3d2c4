package dev.holdfast.lock.engine;

import dev.holdfast.lock.spi.OwnerId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The owner ids under which the store may have one lease, oldest first.
 *
 * <p>A lease gets a new id after each reconnect, so that only one of several copies of a process keeps it. The client cannot
 * know which id the store has: a replacement may be in flight, and a promoted replica may have missed any number of them. So
 * "not the holder" is final only after a <em>scan</em>, which tries the ids one after the other from the oldest. Replacements
 * only move the lease to a newer id, so none in flight can slip past a scan.
 *
 * <p>Immutable.
 */
final class OwnerIds {

    /** @param replacedAt when the store first confirmed a newer id, on the monotonic clock; null if it has not */
    private record Entry(OwnerId id, @Nullable Long replacedAt) {}

    private final List<Entry> entries;

    private OwnerIds(List<Entry> entries) {
        this.entries = entries;
    }

    static OwnerIds of(OwnerId only) {
        return new OwnerIds(List.of(new Entry(only, null)));
    }

    List<OwnerId> all() {
        return entries.stream().map(Entry::id).toList();
    }

    OwnerId newest() {
        return entries.get(entries.size() - 1).id;
    }

    /** These ids, and one that a renewal is to put in their place. */
    OwnerIds with(OwnerId next) {
        List<Entry> more = new ArrayList<>(entries);
        more.add(new Entry(next, null));
        return new OwnerIds(more);
    }

    /**
     * The ids that remain when the store has renewed the lease under {@code holder}. An id that was replaced a lease ago is
     * dropped: it has expired on every replica that missed the replacement.
     *
     * @param lease the longest TTL that the lease can have, in nanoseconds
     * @return null if no other id remains
     */
    @Nullable
    OwnerIds confirmed(OwnerId holder, long now, long lease) {
        int at = all().indexOf(holder);
        List<Entry> left = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            Long replacedAt = entry.replacedAt;
            if (replacedAt == null) left.add(i < at ? new Entry(entry.id, now) : entry);
            else if (now - replacedAt <= lease) left.add(entry);
        }
        return left.size() > 1 ? new OwnerIds(left) : null;
    }
}
