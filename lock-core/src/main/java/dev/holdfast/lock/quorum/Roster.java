package dev.holdfast.lock.quorum;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.ReplyTimeout;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.MemberList;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Which servers are the members, and in which order, as all clients see it. Two clients that name different servers could
 * each have a majority of their own, so the members keep a {@linkplain dev.holdfast.lock.spi.LeaseStore#introduce list}.
 * A server that is missing from the list of another member does not count.
 *
 * <p>The members are asked when an acquisition finds that the last answers are old. A vote of a server that lost its place
 * is over before another one gets that place, because a place is free only when no client has named its server for longer
 * than the longest lease and the age of these answers together.
 *
 * <p>While a member does not count, the members are also polled in the background. So a restarted server is named, and its
 * place is known here, before it is needed: 1.3 longest leases after the restart, even if the client is idle.
 */
final class Roster {

    /** In rounds of questions. */
    private static final int LONGEST_MEETING = 3;

    private static final CompletionStage<?> READY = CompletableFuture.completedFuture(true);

    private final List<Member> members;
    private final int majority;
    private final TimeSource time;
    private final TimerQueue timers;
    private final long timeout;

    /** How old answers may be. */
    private final long validity;

    /** How long a member that is silent now keeps others from taking a place in its list. */
    private final long memory;

    private final AtomicReference<@Nullable CompletableFuture<?>> meeting = new AtomicReference<>();

    private final TimerQueue.Timer pollTimer = new TimerQueue.Timer(this::poll);

    /** Polling ends 1.5 longest leases after the last request. */
    private volatile long pollUntil;

    /** The members in the order of all clients. */
    private volatile List<Member> order;

    /** When the last questions were sent; null if there were none. */
    private volatile @Nullable Long askedAt;

    Roster(List<Member> members, int majority, TimeSource time, TimerQueue timers, Duration timeout, Duration longest) {
        this.members = members;
        this.majority = majority;
        this.time = time;
        this.timers = timers;
        this.timeout = timeout.toNanos();
        this.validity = longest.toNanos() / 10;
        this.memory = longest.toNanos() + 2 * validity;
        this.order = members;
    }

    /** The members in the order that all clients use. */
    List<Member> inOrder() {
        return order;
    }

    /** Whether enough members for a majority vote, as far as is known. */
    boolean hasMajority() {
        return members.stream().filter(Member::isAvailable).count() >= majority;
    }

    /**
     * Completes when it is known whose votes count. That is nearly always at once: the members are asked in the background
     * before their answers are old.
     */
    CompletionStage<?> ready() {
        Long asked = askedAt;
        long age = asked == null ? Long.MAX_VALUE : time.nanos() - asked;
        if (age >= validity || !hasMajority()) return meet();
        if (age >= validity / 2) meet();
        return READY;
    }

    /** Asks the members unless their last answers are new and give a majority, and waits for nobody. */
    void refresh() {
        Long asked = askedAt;
        if (asked == null || time.nanos() - asked >= validity / 2 || !hasMajority()) meet();
    }

    /** A member was reconnected, and may have been restarted: its wait begins with the first request that it gets. */
    void reconnected() {
        meet();
    }

    /** Stops polling until the next request. */
    void stopPolling() {
        pollUntil = time.nanos();
        timers.cancel(pollTimer);
        timers.disarmIfEmpty();
    }

    private void poll() {
        if (isPolling()) askUnlessAsking();
    }

    private boolean isPolling() {
        return time.nanos() - pollUntil < 0;
    }

    private CompletionStage<?> meet() {
        pollUntil = time.nanos() + memory + memory / 4;
        return askUnlessAsking();
    }

    private CompletionStage<?> askUnlessAsking() {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<?> present = meeting.compareAndExchange(null, begun);
        if (present != null) return present;
        ask(begun, idsSince(time.nanos() - validity), LONGEST_MEETING);
        return begun;
    }

    /**
     * Names the members, and asks them for their lists. A member counts only after it was named: its place belongs to nobody
     * that is not named any more. So ids that were not known before make another round necessary.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the failure
    private void ask(CompletableFuture<Boolean> begun, List<String> ids, int rounds) {
        long sent = time.nanos();
        // Nobody waits for those that did not answer just now, unless there is no majority without them.
        Long before = askedAt;
        boolean isKnown = before != null && sent - before < validity + timeout;
        List<Member> responsive = members.stream().filter(Member::isResponsive).toList();
        List<Member> awaited = isKnown && responsive.size() >= majority ? responsive : members;
        Map<Member, CompletableFuture<?>> answers = new LinkedHashMap<>();
        for (Member member : members) {
            CompletableFuture<?> answer = member.introduce(ids, sent, timeout).toCompletableFuture();
            if (awaited.contains(member)) answers.put(member, answer);
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new));
        ReplyTimeout timer = ReplyTimeout.start(timers, time, timeout, () -> {
            answers.forEach((member, answer) -> {
                if (!answer.isDone()) member.failed(new OutcomeUnknownException("it does not answer", null));
            });
            all.complete(null);
        });
        all.handle((done, failure) -> {
                    timer.cancel();
                    judge(sent, ids);
                    askedAt = sent;
                    return idsSince(sent);
                })
                .whenComplete((known, failure) -> {
                    boolean hasNew =
                            failure == null && known.stream().anyMatch(id -> !id.isEmpty() && !ids.contains(id));
                    boolean wasPaused = failure == null && time.nanos() - sent > validity + timeout;
                    if ((hasNew || wasPaused) && rounds > 1) {
                        ask(begun, known, rounds - 1);
                        return;
                    }
                    meeting.set(null);
                    if (isPolling() && !members.stream().allMatch(Member::isAvailable))
                        timers.set(pollTimer, time.nanos() + validity / 2, 0);
                    if (failure == null) begun.complete(true);
                    else begun.completeExceptionally(failure);
                });
    }

    /** The ids in the order of all clients; empty text for members that have not answered a question since then. */
    private List<String> idsSince(long nanos) {
        return order.stream()
                .map(member -> member.hasAnsweredSince(nanos) ? member.id() : "")
                .toList();
    }

    /** Decides by the lists of the members whose votes count. */
    private void judge(long sent, List<String> named) {
        for (Member member : members) member.doubt(Doubt.of(member, members, named, sent, memory));
        members.stream()
                .filter(member -> member.isAvailable() && member.hasAnsweredSince(sent))
                .min(Comparator.comparing(Member::id))
                .ifPresent(member -> order = inOrderOf(member.list()));
    }

    /** The members as they stand in this list; those that it does not contain take the free places. */
    private List<Member> inOrderOf(@Nullable MemberList list) {
        if (list == null) return order;
        Member[] places = new Member[members.size()];
        List<Member> others = members.stream()
                .filter(member -> {
                    int place = list.members().indexOf(member.id());
                    boolean isListed =
                            !member.id().isEmpty() && place >= 0 && place < places.length && places[place] == null;
                    if (isListed) places[place] = member;
                    return !isListed;
                })
                .toList();
        int[] free =
                IntStream.range(0, places.length).filter(i -> places[i] == null).toArray();
        for (int i = 0; i < free.length; i++) places[free[i]] = others.get(i);
        return List.copyOf(Arrays.asList(places));
    }

    /** The failure of a request that nobody was asked for, because there is no majority. */
    BackendUnavailableException noMajority() {
        List<Member> missing =
                members.stream().filter(member -> !member.isAvailable()).toList();
        return BackendUnavailableException.transientFailure(
                "no majority: only " + (members.size() - missing.size()) + " of " + members.size()
                        + " members of the quorum can vote: "
                        + String.join(
                                "; ", missing.stream().map(Member::describe).toList()),
                null);
    }
}
