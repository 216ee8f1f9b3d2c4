package dev.holdfast.lock.memory;

import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects crashed waiters of one name, for a store that cannot tell which clients listen. A waiter that has not asked
 * for longer than {@link #SILENCE_LIMIT} is considered crashed; live ones poll at least every 5.6 s.
 *
 * <p>Time is measured by a clock of its own. It follows the store's clock, but advances by {@link #LONGEST_TICK} at
 * most from one operation to the next, and never goes back. So no waiter is considered crashed because the store was
 * suspended, could not be reached, or had its clock set.
 */
final class WaiterLiveness {

    static final long SILENCE_LIMIT = Duration.ofSeconds(6).toNanos();
    static final long LONGEST_TICK = Duration.ofSeconds(2).toNanos();

    /** As in {@code share_permits.lua}, and by the store's clock: an error costs no waiter its position. */
    private static final long ABANDONED_AFTER = Duration.ofSeconds(12).toNanos();

    private final Map<OwnerId, Long> lastAsked = new HashMap<>();
    private long clock;
    private @Nullable Long lastNow;
    private long lastPoll;

    void asked(OwnerId owner, long now) {
        tick(now);
        lastAsked.put(owner, clock);
        lastPoll = now;
    }

    /** Whether any waiter has polled recently. Undefined before the first poll. */
    boolean isPolled(long now) {
        return now - lastPoll < ABANDONED_AFTER;
    }

    boolean isSilent(OwnerId owner, long now) {
        tick(now);
        return clock - lastAsked.getOrDefault(owner, clock) > SILENCE_LIMIT;
    }

    void forget(OwnerId owner) {
        lastAsked.remove(owner);
    }

    private void tick(long now) {
        if (lastNow != null) clock += Math.max(0, Math.min(now - lastNow, LONGEST_TICK));
        lastNow = now;
    }
}
