package dev.holdfast.lock.introspect;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.inspect.Deadlock;
import dev.holdfast.lock.internal.DeadlockFinder.Result;
import dev.holdfast.lock.introspect.ClientReport.HoldReport;
import dev.holdfast.lock.introspect.ClientReport.WaitReport;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.Standing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One search for deadlocks: asks all clients, then the store for the names in question, and then the clients again.
 *
 * <p>The answers come from different moments, and put together they may show a cycle that never existed. So only what is
 * the same in both rounds counts. A thread that still waits in the same call, and a hold that is still the same, have
 * been so for all the time between the rounds, and with them the cycle.
 */
final class DeadlockSearch {

    /** Most requests in flight: the replies of a whole fleet at once could overflow the pub/sub output buffer. */
    private static final int BATCH = 500;

    private final LocalClient self;
    private final ClientQueries queries;

    /** Written by one stage after the other. */
    private final Set<String> gaps = new LinkedHashSet<>();

    DeadlockSearch(LocalClient self, ClientQueries queries) {
        this.self = self;
        this.queries = queries;
    }

    CompletionStage<Result> run() {
        return self.ask(() -> self.store().clients(Integer.MAX_VALUE))
                .thenCompose(this::reports)
                .thenCompose(this::search)
                .thenApply(found -> new Result(found, List.copyOf(gaps)));
    }

    private CompletionStage<Map<String, ClientReport>> reports(Collection<String> clients) {
        return inBatches(List.copyOf(clients), batch -> queries.ask(batch, Optional.empty()))
                .thenApply(reports -> {
                    gap(clients.size() - reports.size(), clients.size(), "clients did not reply");
                    long truncated = reports.values().stream()
                            .filter(each -> each.wanted().size() >= ClientReport.MAX_ENTRIES)
                            .count();
                    gap(truncated, clients.size(), "clients have too many waiting callers to list them all");
                    long omitting = reports.values().stream()
                            .filter(DeadlockSearch::mayOmitLeases)
                            .count();
                    gap(omitting, clients.size(), "clients have waiting callers with too many leases to list them all");
                    return reports;
                });
    }

    /** A report lists the leases of waiting callers first, and only those can be part of a deadlock. */
    private static boolean mayOmitLeases(ClientReport report) {
        List<HoldReport> held = report.held();
        if (held.size() < ClientReport.MAX_ENTRIES) return false;
        HoldReport last = held.get(held.size() - 1);
        return report.wanted().stream().anyMatch(each -> each.caller().equals(last.caller()));
    }

    private CompletionStage<List<Deadlock>> search(Map<String, ClientReport> first) {
        return inBatches(names(first), this::standings).thenCompose(standings -> {
            long truncated =
                    standings.values().stream().filter(each -> !each.complete()).count();
            gap(truncated, standings.size(), "names have too many holders or waiters to list them all");
            if (deadlocks(first, standings).isEmpty()) return CompletableFuture.completedFuture(List.of());
            return reports(first.keySet()).thenApply(second -> deadlocks(same(first, second), standings));
        });
    }

    private void gap(long count, int total, String what) {
        if (count > 0) gaps.add(count + " of " + total + " " + what);
    }

    /** Sends each batch when the previous one is complete, and merges the replies. */
    private static <K, V> CompletionStage<Map<K, V>> inBatches(
            List<K> keys, Function<List<K>, CompletionStage<Map<K, V>>> request) {
        Map<K, V> replies = new HashMap<>();
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < keys.size(); from += BATCH) {
            List<K> batch = keys.subList(from, Math.min(from + BATCH, keys.size()));
            done = done.thenCompose(previous -> request.apply(batch)).thenAccept(replies::putAll);
        }
        return done.thenApply(last -> replies);
    }

    private static List<Deadlock> deadlocks(Map<String, ClientReport> reports, Map<Subject, Standing> standings) {
        WaitGraph graph = new WaitGraph(reports);
        standings.forEach((subject, standing) -> graph.add(new LockView(subject, standing, reports)));
        return graph.deadlocks();
    }

    private CompletionStage<Map<Subject, Standing>> standings(List<Subject> names) {
        Map<Subject, Standing> standings = new HashMap<>();
        CompletionStage<Map<Subject, Standing>> all = CompletableFuture.completedFuture(standings);
        for (Subject subject : names) {
            CompletionStage<Standing> asked = self.ask(() -> self.store().inspect(subject.kind(), subject.name()));
            all = all.thenCombine(asked, (map, standing) -> {
                map.put(subject, standing);
                return map;
            });
        }
        return all;
    }

    /** The relevant names: those that are waited for by a thread which also holds something. */
    private static List<Subject> names(Map<String, ClientReport> reports) {
        Set<WaitGraph.Actor> holding = new HashSet<>();
        List<Subject> wanted = new ArrayList<>();
        for (ClientReport report : reports.values())
            for (HoldReport each : report.held())
                if (each.caller().isThread()) holding.add(WaitGraph.Actor.of(report, each.caller()));
        for (ClientReport report : reports.values())
            for (WaitReport each : report.wanted())
                if (holding.contains(WaitGraph.Actor.of(report, each.caller()))) wanted.add(bothSides(each.subject()));
        return wanted.stream().distinct().toList();
    }

    private static Subject bothSides(Subject subject) {
        return subject.kind() == Kind.WRITE ? new Subject(Kind.READ, subject.name()) : subject;
    }

    private static Map<String, ClientReport> same(Map<String, ClientReport> first, Map<String, ClientReport> second) {
        Map<String, ClientReport> same = new HashMap<>();
        second.forEach((client, report) -> {
            ClientReport before = first.get(client);
            if (before != null) same.put(client, before.intersection(report));
        });
        return same;
    }
}
