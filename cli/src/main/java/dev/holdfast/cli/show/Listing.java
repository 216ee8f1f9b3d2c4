package dev.holdfast.cli.show;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.inspect.Inspection.Holder;
import dev.holdfast.lock.inspect.Inspector;
import dev.holdfast.lock.inspect.Origin;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.LeaseInspector;
import dev.holdfast.lock.spi.Standing;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.internal.ErrorReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Finds the names that are held or waited for. Redis is asked for a bounded part at a time. Who holds them comes from
 * Redis alone, so it is also known while the applications do not answer; they are asked where they run.
 */
public final class Listing {

    /** So many requests are under way at a time. */
    private static final int BATCH = 500;

    private static final Comparator<Entry> MOST_WANTED_FIRST = Comparator.comparingInt(Entry::waiting)
            .thenComparing(Entry::held)
            .reversed()
            .thenComparing(Entry::name);

    private final LeaseInspector store;
    private final NameScan names;
    private final Inspector clients;

    /** Where the clients run that have answered, by the beginning of their ids. */
    private final Map<String, Origin> processes = new HashMap<>();

    /**
     * Lists what this store knows.
     *
     * @param transport finds the names
     * @param clients asks the applications
     */
    public Listing(LeaseInspector store, RedisTransport transport, Inspector clients) {
        names = new NameScan(transport);
        this.store = store;
        this.clients = clients;
    }

    /**
     * The entries to show.
     *
     * @param entries those that most wait for come first, then those that have been held for longest
     * @param omitted how many more there are
     */
    public record Result(List<Entry> entries, int omitted) {}

    /**
     * Lists names, with their holders' origins.
     *
     * @param most how many to return
     */
    public Result list(Query query, int most) {
        List<Entry> all = find(query);
        List<Entry> shown = all.subList(0, Math.min(most, all.size()));
        return new Result(withOrigins(shown), all.size() - shown.size());
    }

    /**
     * Which names to list.
     *
     * @param prefix what they begin with
     * @param older only those that have been held for this long at least
     */
    public record Query(String prefix, List<NameKind> kinds, Duration older) {}

    /** All entries, as far as Redis knows them. */
    public List<Entry> find(Query query) {
        List<Entry> all = new ArrayList<>();
        names.find(query.prefix(), query.kinds()).forEach((kind, found) -> {
            List<String> names = List.copyOf(found);
            for (int i = 0; i < names.size(); i += BATCH)
                all.addAll(standings(kind, names.subList(i, Math.min(names.size(), i + BATCH))));
        });
        all.removeIf(entry -> (entry.standing().holders().isEmpty() && entry.waiting() == 0)
                || entry.held().compareTo(query.older()) < 0);
        all.sort(MOST_WANTED_FIRST);
        return all;
    }

    /** Asks the applications where the holders run. */
    public List<Entry> withOrigins(List<Entry> entries) {
        List<Entry> complete = new ArrayList<>();
        for (int i = 0; i < entries.size(); i += BATCH)
            complete.addAll(batchWithOrigins(entries.subList(i, Math.min(entries.size(), i + BATCH))));
        return complete;
    }

    private List<Entry> standings(NameKind kind, List<String> names) {
        List<CompletionStage<Standing>> answers =
                names.stream().map(name -> store.inspect(kind.kind(), name)).toList();
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            try {
                entries.add(new Entry(kind, names.get(i), Futures.join(answers.get(i)), Map.of()));
            } catch (BackendUnavailableException e) {
                // Anybody may create a key that looks like one of a lock.
                if (!ErrorReply.is(e, ErrorReply.Kind.WRONG_TYPE)) throw e;
            }
        }
        return entries;
    }

    /**
     * Asks one client for each lock where its holder runs. A client that holds many is asked for the first ones, whose
     * thread is then known as well; of the others host and process are known from these answers.
     */
    private List<Entry> batchWithOrigins(List<Entry> entries) {
        List<CompletionStage<List<Holder>>> answers = new ArrayList<>();
        boolean first = processes.isEmpty();
        for (Entry entry : entries) {
            boolean unknown = entry.standing().holders().stream()
                    .anyMatch(each -> !processes.containsKey(each.owner().shortClient()));
            // No application accepts a name with control characters, so nobody could answer.
            boolean usable = entry.name().chars().noneMatch(Character::isISOControl)
                    && !entry.name().isBlank();
            if (usable && (first || unknown))
                answers.add(clients.holdersAsync(entry.kind().kind(), entry.name()));
        }
        Map<String, Map<String, Origin>> byName = new HashMap<>();
        for (CompletionStage<List<Holder>> answer : answers)
            for (Holder holder : Futures.join(answer)) {
                Origin origin = holder.origin();
                byName.computeIfAbsent(holder.subject().name(), name -> new HashMap<>())
                        .put(origin.client(), origin);
                processes.putIfAbsent(origin.client(), withoutThread(origin));
            }
        return entries.stream()
                .map(entry -> {
                    Map<String, Origin> origins = new HashMap<>(byName.getOrDefault(entry.name(), Map.of()));
                    entry.standing().holders().forEach(each -> {
                        Origin process = processes.get(each.owner().shortClient());
                        if (process != null) origins.putIfAbsent(process.client(), process);
                    });
                    return new Entry(entry.kind(), entry.name(), entry.standing(), origins);
                })
                .toList();
    }

    private static Origin withoutThread(Origin origin) {
        return new Origin(
                origin.client(),
                origin.application(),
                origin.host(),
                origin.process(),
                Optional.empty(),
                Optional.empty());
    }
}
