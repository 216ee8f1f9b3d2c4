package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.Gaps;
import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.Script;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Whether a transport is in use. Heartbeats, Sentinel polls and topology queries run only while it is active, so an idle client
 * costs the servers next to nothing. Thread-safe.
 *
 * <p>A transport is active while a subscriber holds a lease, and for 5 s after it has reconnected or has sent commands in quick
 * succession. A single command, such as the poll of a waiter far back in a queue, leaves it idle.
 */
public final class Activity {

    /** An idle transport sends one command after this time, so that no proxy or firewall drops its connection. */
    public static final long KEEP_ALIVE = Duration.ofSeconds(30).toNanos();

    private static final long LINGER = Duration.ofSeconds(5).toNanos();

    /** Commands this close together count as one: a script and its text after NOSCRIPT, or a lock and its unlock. */
    private static final long BURST = Duration.ofMillis(100).toNanos();

    /** Two bursts this close together make a transport active. Longer than the polls of a waiter near the front are apart. */
    private static final long QUICK_SUCCESSION = Duration.ofSeconds(2).toNanos();

    /** The script that leases a block of ids. */
    private static final String ID_LEASE = "id_lease.lua";

    private record Subscriber(String channel, Runnable resumed, LeaseHolder holder) {}

    private final TimeSource time;
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
    private final AtomicLong reconnects = new AtomicLong();
    private volatile long lastBurst;
    private volatile long activeUntil;
    private volatile boolean hasIdBlocks;

    /** Creates an activity that is idle. */
    public Activity(TimeSource time) {
        this.time = time;
        this.lastBurst = time.nanos() - QUICK_SUCCESSION;
        this.activeUntil = time.nanos();
    }

    /** Counts a command of a caller. */
    public void commandSent(Script script, List<String> keys) {
        long now = time.nanos();
        // A script without keys is a query of the inspector, whose replies need a working pub/sub connection.
        if (keys.isEmpty()) activeUntil = now + LINGER;
        if (!hasIdBlocks && script.toString().equals(ID_LEASE)) hasIdBlocks = true;
        long pause = now - lastBurst;
        if (pause < BURST) return;
        lastBurst = now;
        if (pause < QUICK_SUCCESSION) activeUntil = now + LINGER;
    }

    /** Keeps the transport active for 5 s. */
    void linger() {
        activeUntil = time.nanos() + LINGER;
    }

    /** A command connection was reopened: the server may be another one, and this process a clone. Called before any reply. */
    public void reconnected() {
        Gaps.noticed();
        reconnects.incrementAndGet();
        subscribers.forEach(each -> each.holder.reconnected());
    }

    void heartbeat() {
        subscribers.forEach(each -> each.holder.heartbeat());
    }

    long reconnects() {
        return reconnects.get();
    }

    void suspendedBeforeReconnect() {
        subscribers.forEach(each -> each.holder.suspendedBeforeReconnect());
    }

    /**
     * Counts a subscriber for as long as it is subscribed.
     *
     * @param resumed its callback, which may be a {@link LeaseHolder}
     * @return closes the given subscription
     */
    public Subscription track(String channel, Runnable resumed, Subscription subscription) {
        Subscriber subscriber = new Subscriber(channel, resumed, LeaseHolder.of(resumed));
        subscribers.add(subscriber);
        return () -> {
            subscribers.remove(subscriber);
            subscription.close();
        };
    }

    /** Whether the background checks have to run. */
    public boolean isActive() {
        return time.nanos() - activeUntil < 0 || subscribers.stream().anyMatch(each -> each.holder.holds(name -> true));
    }

    /**
     * Whether the client may have a block of ids. It issues those without a command, so a clone of its process would repeat them
     * until its connection is found broken. Such a client pings every 2 s.
     */
    public boolean hasIdBlocks() {
        return hasIdBlocks;
    }

    /** Whether no caller has sent a command for as long as {@link #KEEP_ALIVE}. */
    boolean needsKeepAlive() {
        return time.nanos() - lastBurst >= KEEP_ALIVE;
    }

    /** Whether a lock client holds a lease on a name that matches. */
    public boolean holds(Predicate<String> names) {
        return subscribers.stream().anyMatch(each -> isLockClient(each) && each.holder.holds(names));
    }

    /** Has the lock clients revalidate their leases. */
    void revalidate() {
        subscribers.stream().filter(Activity::isLockClient).forEach(each -> each.resumed.run());
    }

    private static boolean isLockClient(Subscriber subscriber) {
        return subscriber.channel.contains(Keys.channel(""));
    }
}
