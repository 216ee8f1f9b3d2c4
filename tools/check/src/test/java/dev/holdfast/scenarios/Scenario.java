package dev.holdfast.scenarios;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One row of the table. Its name is {@code event/state/connection/primitive}, such as {@code stall/holding/jedis/lock}. */
record Scenario(Event event, State state, Connection connection, Primitive primitive) {

    /** What the client does when the event occurs. {@link Trial} has the steps. */
    enum State {
        /** Holds from before the event until more than a lease later. */
        HOLDING,
        /** Waits in {@code acquire()} for a rival, which releases after the event. */
        WAITING,
        /** Releases as soon as the event has begun. */
        RELEASING,
        /** Calls {@code tryAcquire()} on a free name, or increments, as soon as the event has begun. */
        CALLING,
        /** Takes turns with a rival, or increments, throughout the event. */
        BUSY,
        /** Takes over from a rival just after the event has begun, and holds for 6 s. Then they take turns of 3 s. */
        LONG_HOLDS,
        /** Takes a free name just when Redis begins to lose writes, and holds it quietly while a rival tries to enter. */
        RARELY_USED,
        /** Makes one call long before the event, and the next one after it. */
        IDLE,
        /** Connects long before the event, and makes its first call after it. */
        FIRST_CALL,
        /** Serves requests on a {@link RequestPool} throughout the event, and makes one call after it. */
        SERVING,
        /** Like {@link #RARELY_USED}, but the rival is idle until the event is over, so it is not stuck in a reconnect. */
        LATE_RIVAL,
        /** Calls {@code tryAcquire()} as soon as the event has begun, and never again. Much later, the name must be free. */
        GIVING_UP,
        /** Calls {@code set(1)} as soon as the event has begun, and {@code set(2)} after it. Much later, the value must be 2. */
        OVERWRITING;

        /** Whether the subject's grant is among the writes that the event loses. */
        boolean losesGrant() {
            return this == RARELY_USED || this == LATE_RIVAL;
        }
    }

    enum Connection {
        BUILT_IN,
        OWN_LETTUCE,
        JEDIS,
        REDISSON,
        /** Not Holdfast, but Redisson's own primitives. */
        PEER
    }

    enum Primitive {
        LOCK,
        PLAIN_LOCK,
        SEMAPHORE,
        COUNTER,
        /** On a client with a retry timeout of 60 s. */
        EXACTLY_ONCE_COUNTER,
        /** Waits for all replicas. */
        DURABLE_LOCK,
        /** An exactly-once counter that waits for all replicas. */
        DURABLE_COUNTER,
        /** Subject and rival have the recommended grace period. */
        GRACE_LOCK,
        GRACE_SEMAPHORE,
        GRACE_WRITE_LOCK,
        /** The rival takes the write lock. */
        GRACE_READ_LOCK,
        /** The control: subject and rival have a grace period of zero, so a lost grant must give a second holder. */
        UNPROTECTED_LOCK;

        boolean hasGracePeriod() {
            return this == GRACE_LOCK || this == GRACE_SEMAPHORE || this == GRACE_WRITE_LOCK || this == GRACE_READ_LOCK;
        }

        /** What the rival takes, which excludes the subject. */
        Primitive ofRival() {
            return this == GRACE_READ_LOCK ? GRACE_WRITE_LOCK : this;
        }

        boolean isCounter() {
            return this == COUNTER || isExactlyOnce();
        }

        boolean isExactlyOnce() {
            return this == EXACTLY_ONCE_COUNTER || this == DURABLE_COUNTER;
        }

        boolean isDurable() {
            return this == DURABLE_LOCK || this == DURABLE_COUNTER;
        }
    }

    /** What a {@link Witness} records. */
    enum Harm {
        SECOND_HOLDER,
        LOST_LEASE,
        /** A call hung, was refused a free lock, or threw and is none of the next five. */
        FAILED_CALL,
        /** A call threw while Redis had been unavailable for about 10 s or more. */
        TIMEOUT,
        /** A durable lock was not granted, because too few replicas confirmed it. */
        REFUSAL,
        /** A release ended without a reply, whether the library throws or returns that. */
        UNKNOWN_RELEASE,
        /** An increment failed with the warning that it may have counted. */
        UNKNOWN_INCREMENT,
        /** A {@code set} failed with the warning that it may have been executed. */
        UNKNOWN_WRITE,
        /** The latest acknowledged increments were undone, so their values are returned twice. */
        LOST_INCREMENT,
        /** A value that neither unknown nor lost increments explain. */
        WRONG_COUNT,
        /** A {@code set} that had failed was executed later, and undid a confirmed one. */
        LATE_WRITE,
        /** An acquisition that had failed was executed later, so the name is taken for nobody. */
        ORPHANED_LOCK,
        /** Nobody held the name for 20 s, although Redis was available and a client tried to acquire it. */
        BLOCKED_LOCK,
        /** Calls occupy all threads of a pool, so that requests which need no Redis wait too. */
        FULL_POOL
    }

    /** All combinations that make sense on loopback, for Holdfast. */
    static List<Scenario> all() {
        return combinations().filter(Scenario::makesSense).toList();
    }

    /** All combinations for Holdfast, whether they make sense or not. */
    static Stream<Scenario> combinations() {
        List<Scenario> all = new ArrayList<>();
        for (Event event : Event.values())
            for (State state : State.values())
                for (Connection connection : EnumSet.complementOf(EnumSet.of(Connection.PEER)))
                    for (Primitive primitive : Primitive.values())
                        all.add(new Scenario(event, state, connection, primitive));
        return all.stream();
    }

    /**
     * The scenarios that match any of the patterns. A pattern is a name in which each part may be {@code *} or have
     * alternatives, as in {@code stall/holding|waiting}. Omitted parts match everything.
     */
    static List<Scenario> matching(List<Scenario> all, List<String> patterns) {
        return patterns.stream()
                .flatMap(pattern -> {
                    Pattern regex =
                            Pattern.compile("(" + pattern.replace("/", ")/(").replace("*", "[^/]*") + ")(/.*)?");
                    List<Scenario> found = all.stream()
                            .filter(each -> regex.matcher(each.toString()).matches())
                            .toList();
                    if (found.isEmpty()) throw new IllegalArgumentException("no scenario matches " + pattern);
                    return found.stream();
                })
                .distinct()
                .toList();
    }

    private boolean makesSense() {
        if (event.isOnRealNetwork()) return false;
        // These states need a kernel that retransmits into a black hole.
        if (state == State.LATE_RIVAL || state == State.GIVING_UP || state == State.OVERWRITING) return false;
        boolean needsLease = state == State.HOLDING || state == State.WAITING || state == State.RELEASING;
        if (primitive.isCounter() && (needsLease || state == State.LONG_HOLDS)) return false;
        if (state == State.RARELY_USED) return event.losesWrites() && !primitive.isCounter() && !primitive.isDurable();
        if (primitive == Primitive.UNPROTECTED_LOCK) return false;
        // The write lock covers the other states.
        if (primitive == Primitive.GRACE_READ_LOCK && state != State.HOLDING) return false;
        // Clients that take turns on two primaries always overlap.
        if (event == Event.SPLIT_BRAIN && state != State.HOLDING) return false;
        // This event only shows whether a quiet holder finds the new server.
        if (event == Event.HANG_AND_MOVE) return false;
        // No count survives without the data.
        if (event == Event.EMPTY_RESTART && primitive.isCounter()) return false;
        // These options matter only to calls during the event.
        boolean calls = state == State.CALLING || state == State.BUSY || state == State.LONG_HOLDS;
        if ((primitive.isExactlyOnce() || primitive.isDurable()) && !calls) return false;
        if (primitive.hasGracePeriod()) return event.changesServer() && (needsLease || calls);
        if (primitive.isDurable() && event.replicas() == 0) return false;
        // No lease outlasts the long outage, and the other events end before a pool has settled.
        if ((event == Event.LONG_OUTAGE) != (state == State.SERVING)) return false;
        // A closed client renews nothing and accepts no calls. Its worker can only finish.
        return event != Event.SHUTDOWN || state == State.RELEASING;
    }

    /** The same steps with Redisson's own primitive. */
    Scenario peer() {
        Primitive closest = switch (primitive) {
            case LOCK, PLAIN_LOCK, DURABLE_LOCK, GRACE_LOCK, GRACE_WRITE_LOCK, GRACE_READ_LOCK, UNPROTECTED_LOCK ->
                Primitive.LOCK;
            case SEMAPHORE, GRACE_SEMAPHORE -> Primitive.SEMAPHORE;
            case COUNTER, EXACTLY_ONCE_COUNTER, DURABLE_COUNTER -> Primitive.COUNTER;
        };
        return new Scenario(event, state, Connection.PEER, closest);
    }

    static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String toString() {
        return String.join("/", label(event), label(state), label(connection), label(primitive));
    }
}
