package dev.holdfast.lock.quorum;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.internal.ReplyTimeout;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseInspector;
import dev.holdfast.lock.spi.NamePage;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Standing;
import dev.holdfast.lock.spi.Standing.Holder;
import dev.holdfast.lock.spi.Standing.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Inspects a quorum: an owner that holds at a majority of the members is the holder. Every operation needs the answers
 * of a majority. Answers of the other members are used if they arrive before the timeout.
 */
final class MajorityInspector implements LeaseInspector {

    private final QuorumMembers quorum;

    MajorityInspector(QuorumMembers quorum) {
        this.quorum = quorum;
    }

    @Override
    public CompletionStage<Standing> inspect(Kind kind, String name) {
        return views(kind, name).thenApply(views -> standing(views.values()));
    }

    private CompletionStage<Map<Member, Standing>> views(Kind kind, String name) {
        return gather((member, inspector) -> inspector.inspect(kind, name));
    }

    private Standing standing(Collection<Standing> views) {
        Map<OwnerId, List<Holder>> votes = new LinkedHashMap<>();
        Map<OwnerId, Waiter> waiters = new LinkedHashMap<>();
        for (Standing view : views) {
            for (Holder each : view.holders())
                votes.computeIfAbsent(QuorumMembers.ownerOf(each.owner()), absent -> new ArrayList<>())
                        .add(each);
            for (Waiter each : view.waiters())
                waiters.merge(
                        QuorumMembers.ownerOf(each.owner()),
                        new Waiter(QuorumMembers.ownerOf(each.owner()), each.waited()),
                        (one, other) -> one.waited().compareTo(other.waited()) > 0 ? one : other);
        }
        List<Holder> holders = new ArrayList<>();
        votes.forEach((owner, given) -> {
            if (given.size() < quorum.majority()) {
                // The owner is first in the queue, but other owners still hold the other votes.
                waiters.putIfAbsent(owner, new Waiter(owner, given.get(0).held()));
            } else {
                holders.add(holder(owner, given));
                waiters.remove(owner);
            }
        });
        List<Waiter> longestFirst = waiters.values().stream()
                .sorted(Comparator.comparing(Waiter::waited).reversed())
                .toList();
        return new Standing(holders, longestFirst, 0, views.stream().allMatch(Standing::complete));
    }

    /**
     * Merges the votes of one holder: the number that most members granted, and the lease that a majority still keeps.
     */
    private Holder holder(OwnerId owner, List<Holder> votes) {
        Map<Long, Long> numbers = votes.stream().collect(Collectors.groupingBy(Holder::grant, Collectors.counting()));
        long number = numbers.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
        Duration held =
                votes.stream().map(Holder::held).max(Comparator.naturalOrder()).orElseThrow();
        Duration remaining = votes.stream()
                .map(Holder::remaining)
                .sorted(Comparator.reverseOrder())
                .skip(quorum.majority() - 1L)
                .findFirst()
                .orElse(Duration.ZERO);
        return new Holder(owner, number, held, remaining);
    }

    /**
     * Lists the pages of one member after the other. The cursor consists of the member's index, the number of members
     * that failed so far, and that member's own cursor.
     */
    @Override
    public CompletionStage<NamePage> names(Kind kind, String prefix, String cursor) {
        String[] parts = cursor.isEmpty() ? new String[] {"0", "0", ""} : cursor.split(":", 3);
        int index = Integer.parseInt(parts[0]);
        int failed = Integer.parseInt(parts[1]);
        return quorum.members
                .get(index)
                .tell(store -> store.inspector().names(kind, prefix, parts[2]))
                .handle((page, failure) -> {
                    if (failure == null && page.hasNext())
                        return new NamePage(page.names(), index + ":" + failed + ":" + page.next());
                    int failures = failure == null ? failed : failed + 1;
                    if (failures > quorum.members.size() - quorum.majority())
                        throw BackendUnavailableException.transientFailure(
                                "no majority of the quorum lists its names", failure);
                    String next = index + 1 < quorum.members.size() ? (index + 1) + ":" + failures + ":" : "";
                    return new NamePage(failure == null ? page.names() : List.of(), next);
                });
    }

    @Override
    public CompletionStage<List<String>> clients(int limit) {
        return gather((member, inspector) -> inspector.clients(limit))
                .thenApply(lists -> lists.values().stream()
                        .flatMap(List::stream)
                        .distinct()
                        .limit(limit)
                        .toList());
    }

    /**
     * Succeeds if a majority of the members revoked the lease: the numbers of these members then exceed the fencing
     * token.
     */
    @Override
    public CompletionStage<OptionalLong> revoke(String name, OwnerId owner, String by) {
        return views(owner.mode().kind(), name)
                .thenCompose(views ->
                        gather((member, inspector) -> revoke(name, votesOf(owner, views.get(member)), by, inspector)))
                .thenApply(numbers -> {
                    List<Long> revocations = numbers.values().stream()
                            .filter(OptionalLong::isPresent)
                            .map(OptionalLong::getAsLong)
                            .toList();
                    return revocations.size() < quorum.majority()
                            ? OptionalLong.empty()
                            : OptionalLong.of(revocations.stream()
                                    .max(Comparator.naturalOrder())
                                    .orElseThrow());
                });
    }

    private static List<OwnerId> votesOf(OwnerId owner, @Nullable Standing view) {
        if (view == null) return List.of();
        return view.holders().stream()
                .map(Holder::owner)
                .filter(vote -> QuorumMembers.ownerOf(vote).equals(owner))
                .toList();
    }

    private static CompletionStage<OptionalLong> revoke(
            String name, List<OwnerId> votes, String by, LeaseInspector inspector) {
        return votes.isEmpty()
                ? CompletableFuture.completedFuture(OptionalLong.empty())
                : inspector.revoke(name, votes.get(0), by);
    }

    @Override
    public CompletionStage<Boolean> tell(String client, String message) {
        return tell(client, message, 0);
    }

    private CompletionStage<Boolean> tell(String client, String message, int index) {
        if (index == quorum.members.size()) return CompletableFuture.completedFuture(false);
        return quorum.members
                .get(index)
                .tell(store -> store.inspector().tell(client, message))
                .exceptionally(failure -> false)
                .thenCompose(reached ->
                        reached ? CompletableFuture.completedFuture(true) : tell(client, message, index + 1));
    }

    /** Returns the answers that arrive before the timeout; fails unless they are a majority. */
    private <T> CompletionStage<Map<Member, T>> gather(
            BiFunction<Member, LeaseInspector, CompletionStage<T>> question) {
        Map<Member, T> answers = new PinnedMap<>();
        Map<Member, Throwable> failures = new PinnedMap<>();
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (Member member : quorum.members)
            asked.add(member.tell(store -> question.apply(member, store.inspector()))
                    .handle((answer, failure) -> {
                        if (failure == null) answers.put(member, Objects.requireNonNull(answer));
                        else failures.put(member, Futures.cause(failure));
                        return member;
                    })
                    .toCompletableFuture());
        CompletableFuture<Void> all = CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new));
        ReplyTimeout timer =
                ReplyTimeout.start(quorum.timers, quorum.time, quorum.timeout().toNanos(), () -> all.complete(null));
        return all.thenCompose(done -> {
            timer.cancel();
            return answers.size() >= quorum.majority()
                    ? CompletableFuture.completedFuture(Map.copyOf(answers))
                    : CompletableFuture.failedFuture(BackendUnavailableException.transientFailure(
                            "only " + answers.size() + " of " + quorum.members.size()
                                    + " members of the quorum answered: " + failures,
                            null));
        });
    }
}
