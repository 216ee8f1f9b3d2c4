package dev.holdfast.lock.quorum;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Releases one vote at one member. The release is repeated until the member answers or the vote has expired. If a
 * request with the same id may still be under way, the release is sent two more times after the first answer: requests
 * that were sent before a repeated release have been processed when the member answers it.
 */
final class VoteRelease {

    private static final Backoff RETRY = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
    private static final long REPEAT_PAUSE = Duration.ofSeconds(1).toNanos();
    private static final int REPEATS = 2;

    private final QuorumMembers quorum;
    private final Member member;
    private final String name;
    private final OwnerId voteId;
    private final long expiry;
    private final CompletableFuture<Boolean> answer = new CompletableFuture<>();
    private int repeatsLeft;
    private int failures;

    /** Whether an unanswered request may have released the vote already. */
    private boolean mayBeReleased;

    /** @param expiry the time after which the member keeps nothing of the vote, on the clock of the quorum */
    private VoteRelease(
            QuorumMembers quorum, Member member, String name, OwnerId voteId, long expiry, int repeatsLeft) {
        this.quorum = quorum;
        this.member = member;
        this.name = name;
        this.voteId = voteId;
        this.expiry = expiry;
        this.repeatsLeft = repeatsLeft;
    }

    /** Releases this vote, once {@link #start()} is called. */
    static VoteRelease of(QuorumMembers quorum, String name, MemberVote vote, OwnerId voteId, long expiry) {
        return new VoteRelease(quorum, vote.member, name, voteId, expiry, vote.unanswered > 0 ? REPEATS : 0);
    }

    /** Releases a vote that this client has no record of. */
    static VoteRelease ofUnknown(QuorumMembers quorum, Member member, String name, OwnerId voteId) {
        long expiry = quorum.time.nanos() + voteId.claim().toNanos();
        return new VoteRelease(quorum, member, name, voteId, expiry, 0);
    }

    void start() {
        member.tell(store -> store.leave(name, voteId)).whenComplete(this::answered);
    }

    /**
     * Whether the member held the vote, or may have held it. Completes when the member answers, or with false when
     * the vote has expired.
     */
    CompletionStage<Boolean> answer() {
        return answer;
    }

    private void answered(@Nullable Boolean held, @Nullable Throwable failure) {
        long now = quorum.time.nanos();
        if (failure != null) {
            mayBeReleased |= Futures.cause(failure) instanceof OutcomeUnknownException;
            long pause = RETRY.nanos(failures++);
            if (now - expiry >= 0) answer.complete(false);
            else if (!member.isClosed()) quorum.time.schedule(pause, this::start);
        } else {
            answer.complete(mayBeReleased || Boolean.TRUE.equals(held));
            if (repeatsLeft-- > 0) quorum.time.schedule(REPEAT_PAUSE, this::start);
        }
    }
}
