package dev.holdfast.lock.quorum;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.ConnectionStatus;
import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * What all leases of one {@link QuorumLeaseStore} share: the members, the clock, and the ids of votes.
 *
 * <p>Members know an owner under other ids than callers do: a vote gets a new id after each release at a member. So a
 * release that arrives late or twice cannot hit a later vote. The upper bits of the id's number are the owner's number,
 * from which every client can tell the owner of a vote. The remaining 27 bits count the votes. They repeat after 134
 * million votes, when no request with the first id is under way any more.
 */
final class QuorumMembers {

    private static final int VOTE_BITS = 27;
    private static final long VOTES = (1L << VOTE_BITS) - 1;
    private static final long OWNERS = (1L << (63 - VOTE_BITS)) - 1;
    private static final Backoff RETRY = new Backoff(Duration.ofMillis(4), Duration.ofMillis(256));
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    final List<Member> members;
    final TimeSource time;
    final TimerQueue timers;
    final Roster roster;
    private final Duration memberTimeout;
    private final AtomicLong votes = new AtomicLong();

    QuorumMembers(List<Member> members, TimeSource time, Duration memberTimeout, Duration longestLease) {
        this.members = List.copyOf(members);
        this.time = time;
        this.timers = new TimerQueue(time);
        this.memberTimeout = memberTimeout;
        this.roster = new Roster(this.members, majority(), time, timers, memberTimeout, longestLease);
    }

    int majority() {
        return members.size() / 2 + 1;
    }

    /** @throws BackendUnavailableException if fewer members than a majority are connected */
    void mustBeReached() {
        List<Member> missing =
                members.stream().filter(member -> !member.isReached()).toList();
        if (members.size() - missing.size() >= majority()) return;
        throw BackendUnavailableException.transientFailure(
                "no majority of the " + members.size() + " members of the quorum can be reached: " + described(missing),
                null);
    }

    /** Whether a majority can vote, by the last reply or failure of each member; no I/O. */
    ConnectionStatus status() {
        return roster.hasMajority() ? ConnectionStatus.CONNECTED : ConnectionStatus.disconnected(roster.noMajority());
    }

    private static String described(List<Member> members) {
        return members.stream().map(Member::describe).collect(Collectors.joining("; "));
    }

    /** How long to wait for a member: a round must leave most of the lease to the holder. */
    Duration timeout(Duration lease) {
        Duration part = lease.dividedBy(4);
        return part.compareTo(memberTimeout) < 0 ? part : memberTimeout;
    }

    Duration timeout() {
        return memberTimeout;
    }

    /** The member that keeps the queue of a name. All clients choose the same one, as long as it answers. */
    Member coordinator(String name) {
        int first = Math.floorMod((int) (name.hashCode() * GOLDEN >>> 32), members.size());
        List<Member> inOrder = roster.inOrder();
        for (int i = 0; i < inOrder.size(); i++) {
            Member member = inOrder.get((first + i) % inOrder.size());
            if (member.isAvailable()) return member;
        }
        return inOrder.get(first);
    }

    /** A new id under which a member knows the owner. */
    OwnerId newVoteId(OwnerId owner) {
        long number = (owner.number() & OWNERS) << VOTE_BITS | votes.incrementAndGet() & VOTES;
        return new OwnerId(owner.client(), number, owner.claim(), owner.mode());
    }

    /** The owner of a vote. */
    static OwnerId ownerOf(OwnerId vote) {
        return new OwnerId(vote.client(), vote.number() >> VOTE_BITS, vote.claim(), vote.mode());
    }

    /**
     * The pause before the next round: it doubles with each failed one, and differs from owner to owner by up to a
     * half.
     */
    Duration retryPause(OwnerId owner, int tries) {
        long longest = RETRY.nanos(tries);
        long random = (owner.client().hashCode() * 31L + owner.number() + tries) * GOLDEN >>> 40;
        return Duration.ofNanos(longest / 2 + longest / 2 * random / (1L << 24));
    }
}
