package dev.holdfast.counter.redis;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.Reservation;
import dev.holdfast.counter.id.IdOptions;
import dev.holdfast.counter.id.IdSequence;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.region.RegionalCounter;
import dev.holdfast.counter.spi.ClaimStore;
import dev.holdfast.counter.spi.SequenceStore;
import dev.holdfast.counter.version.Versioned;
import dev.holdfast.counter.version.VersionedOptions;
import dev.holdfast.counter.version.VersionedValue;
import dev.holdfast.counter.window.WindowedCounter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Random calls for each feature. Idempotency and streams call their stores directly, because their clients renew and poll in the
 * background. Buffered counters and sagas have no store of their own, and rate limiters have {@link RateScriptsAgreeTest}.
 */
enum RandomCalls {
    COUNTERS(run -> run.repeat(() -> change(run, run.client.counter("n", options(run)), extreme(run)))),
    PLAIN_COUNTERS(run -> run.repeat(() -> change(run, run.client.plainCounter("n", expiry(run)), extreme(run)))),
    QUOTAS(run -> bounded(run, run.pick(0L, -10L), 10)),
    EXTREME_BOUNDS(run -> bounded(run, run.pick(0L, Long.MIN_VALUE), Long.MAX_VALUE - 5)),
    WINDOWS(RandomCalls::windows),
    IDS(RandomCalls::ids),
    VERSIONS(RandomCalls::versions),
    REGIONS(RandomCalls::regions),
    IDEMPOTENCY(RandomCalls::claims),
    STREAMS(RandomCalls::streams);

    @SuppressWarnings("ImmutableEnumChecker") // the programs have no state
    private final Consumer<SeededRun> program;

    RandomCalls(Consumer<SeededRun> program) {
        this.program = program;
    }

    List<String> transcript(SeededRun run) {
        program.accept(run);
        return run.transcript();
    }

    private static long extreme(SeededRun run) {
        return run.pick(0L, 1L, 1L, -1L, 7L, Long.MAX_VALUE, Long.MAX_VALUE - 1, Long.MIN_VALUE);
    }

    private static CounterOptions expiry(SeededRun run) {
        CounterOptions none = CounterOptions.defaults();
        return run.pick(none, none, none.withExpiry(run.hours()), none.withFixedExpiry(run.hours()));
    }

    private static CounterOptions options(SeededRun run) {
        return expiry(run).withExactlyOnce(run.below(4) == 0);
    }

    private static void change(SeededRun run, AtomicCounter counter, long value) {
        CounterOptions options = counter.options();
        long other = run.below(2);
        Duration ttl = run.hours();
        switch (run.below(9)) {
            case 0, 1 -> run.call("add", () -> counter.add(value), value, options);
            case 2 -> run.call("getAndSet", () -> counter.getAndSet(value), value, options);
            case 3 -> run.call("compareAndSet", () -> counter.compareAndSet(other, value), other, value, options);
            case 4 -> run.call("updateMax", () -> counter.updateMax(value), value, options);
            case 5 -> run.call("updateMin", () -> counter.updateMin(value), value, options);
            case 6 -> run.call("initialize", () -> counter.initialize(value), value, options);
            case 7 -> run.call("expireAfter", () -> counter.expireAfter(ttl), ttl);
            default -> run.call("reset", counter::reset);
        }
        look(run, counter);
    }

    private static void look(SeededRun run, AtomicCounter counter) {
        run.call("value and TTL", () -> counter.get() + " " + counter.remainingTtl());
    }

    private static void bounded(SeededRun run, long min, long size) {
        AtomicCounter plain = run.client.counter("n");
        CounterOptions usual = options(run);
        List<String> ids = new ArrayList<>(List.of("0".repeat(32)));
        run.repeat(() -> {
            CounterOptions options = run.below(4) == 0 ? options(run) : usual;
            long low = min + run.pick(0, 0, 0, 3);
            long high = min + size + run.pick(0, 0, 5);
            BoundedCounter counter = run.client.bounded("n", low, high, options);
            long units = run.pick(1L, 2L, 3L, 4L, size / 2, size);
            long delta = run.pick(units, -units);
            String id = run.recent(ids);
            Reservation reservation = counter.reservation(id);
            Duration lease = run.hours();
            Object[] context = {"reservation " + ids.indexOf(id), delta, low, high, lease, options};
            switch (run.below(14)) {
                case 0 -> change(run, run.client.counter("n", options), run.pick(delta, low, high));
                case 1, 2 -> run.call("refill", () -> plain.getAndSet(high), high);
                case 3 -> run.call("tryAdd", () -> counter.tryAdd(delta), context);
                case 4 -> run.call("addSaturating", () -> counter.addSaturating(delta), context);
                case 5 -> run.call("get", counter::get, context);
                case 6 -> run.call("commit", reservation::commit, context);
                case 7 -> run.call("commitUsed", () -> reservation.commitUsed(units - 1), context);
                case 8 -> run.call("cancel", reservation::cancel, context);
                case 9 -> run.call("renew", reservation::renew, context);
                default ->
                    run.call("reserve", () -> counter.reserve(units, lease).map(made -> add(ids, made.id())), context);
            }
            look(run, plain);
        });
    }

    /** Returns the index, which is the same in each run. */
    private static int add(List<String> ids, String id) {
        ids.add(id);
        return ids.size() - 1;
    }

    private static void windows(SeededRun run) {
        run.repeat(() -> {
            int buckets = run.pick(4, 4, 4, 4, 2);
            WindowedCounter counter = WindowedCounter.on(run.client, "n", Duration.ofHours(4), buckets);
            long amount = run.pick(0L, 1L, 1L, 2L, 5L, Long.MAX_VALUE - 3);
            long limit = run.pick(0L, 3L, 10L, Long.MAX_VALUE);
            switch (run.below(8)) {
                case 0, 1, 2 -> run.call("add", () -> counter.add(amount), buckets, amount);
                case 3, 4 -> run.call("addIfAtMost", () -> counter.addIfAtMost(amount, limit), buckets, amount, limit);
                case 5 -> run.call("reset", counter::reset, buckets);
                default -> run.call("count", counter::count, buckets);
            }
        });
    }

    /** A block of one id without a low-water mark is never leased in the background. */
    private static void ids(SeededRun run) {
        Map<String, IdSequence> sequences = new HashMap<>();
        Map<String, Long> last = new HashMap<>();
        run.repeat(() -> {
            String name = "n" + run.below(6);
            long first = run.pick(1L, 1L, 1_000L, Long.MAX_VALUE - 2);
            IdOptions timed = IdOptions.defaults().withBlock(1).withLowWater(0);
            IdOptions plain = IdOptions.plain().withBlock(1).withLowWater(0);
            IdOptions options =
                    run.pick(timed, plain.withFirst(first), IdOptions.strict().withFirst(first));
            IdSequence ids = sequences.computeIfAbsent(name + options, key -> IdSequence.on(run.client, name, options));
            if (run.below(10) == 0) run.call("reset", run.client.counter(name + "/ids")::reset, name);
            else if (!options.equals(timed)) run.call("next", ids::next, name, options);
            else run.call("grows", () -> grows(last, name, ids.next()), name);
        });
    }

    private static boolean grows(Map<String, Long> last, String name, long id) {
        Long before = last.put(name, id);
        return id > (before == null ? 1L << 53 : before);
    }

    private static void versions(SeededRun run) {
        List<Long> versions = new ArrayList<>(List.of(0L));
        run.repeat(() -> {
            VersionedOptions none = VersionedOptions.defaults();
            VersionedOptions options = run.pick(none, none.withExpiry(run.hours()));
            VersionedValue<String> value = VersionedValue.on(run.client, "n", Codec.text(), options);
            String text = text(run);
            long version = run.recent(versions);
            switch (run.below(5)) {
                case 0 -> run.call("setIfAbsent", () -> value.setIfAbsent(text), text, options);
                case 1 -> run.call("update", () -> value.update(old -> text), text, options);
                case 2 -> run.call("remove", () -> value.remove(version), version);
                default -> run.call("compareAndSet", () -> value.compareAndSet(version, text), version, text, options);
            }
            Versioned<String> found = run.call("read", value::read);
            if (found != null) versions.add(found.version());
        });
    }

    private static String text(SeededRun run) {
        return run.pick("a", "", " two words ", "line\nbreak", "caf\u00e9 \ud83d\udd12", "0", "\t");
    }

    /** The other region is in memory in both runs. */
    private static void regions(SeededRun run) {
        try (Counters elsewhere = Counters.on(new InMemoryCounterStore(run.time))) {
            RegionalCounter asia = RegionalCounter.on(elsewhere, "n", "asia");
            List<String> states = new ArrayList<>(List.of("no state"));
            run.repeat(() -> {
                String region = run.below(10) == 0 ? "africa" : "europe";
                RegionalCounter counter = RegionalCounter.on(run.client, "n", region);
                long amount = run.below(20) == 0 ? extreme(run) : run.below(9) - 3;
                String state = run.recent(states);
                switch (run.below(7)) {
                    case 0, 1 -> run.call("add", () -> counter.add(amount), region, amount);
                    case 2 -> run.call("add in asia", () -> asia.add(amount), amount);
                    case 3 ->
                        run.call(
                                "state",
                                () -> add(states, run.pick(counter, asia).state()),
                                region);
                    case 4 -> run.call("merge", () -> counter.merge(state), region);
                    case 5 -> run.call("exchange", () -> counter.exchange(asia), region);
                    default -> run.call("get", counter::get, region);
                }
            });
        }
    }

    private static void claims(SeededRun run) {
        ClaimStore claims = run.client.store().claims();
        List<String> owners = new ArrayList<>(List.of("first"));
        Map<String, Long> tokens = new HashMap<>();
        run.repeat(() -> {
            if (run.below(4) == 0) owners.add("owner" + owners.size());
            String owner = run.recent(owners);
            Long token = tokens.get(owner);
            Duration time = Duration.ofHours(2);
            Duration ttl = run.hours();
            String result = run.pick(text(run), text(run), null, ClaimStore.UNENCODABLE);
            switch (token == null ? run.below(3) : run.below(7)) {
                case 0 -> {
                    if (run.request("claim", () -> claims.claim("n", owner, time), owner)
                            instanceof ClaimStore.Mine mine) tokens.put(owner, mine.token());
                }
                case 1 -> run.request("look", () -> claims.look("n"));
                case 2 -> run.request("abandon", () -> claims.abandon("n", owner), owner);
                case 3, 4 -> run.request("renew", () -> claims.renew("n", owner, token, time), owner, token);
                case 5 -> run.request("forget", () -> claims.forget("n", token), token);
                default -> run.request("complete", () -> claims.complete("n", owner, token, result, ttl), owner, ttl);
            }
        });
    }

    private static void streams(SeededRun run) {
        SequenceStore streams = run.client.store().sequences();
        Duration usual = run.pick(Duration.ZERO, run.hours());
        List<SequenceStore.Seen> seen = new ArrayList<>(List.of(SequenceStore.Seen.NOTHING));
        run.repeat(() -> {
            Duration expiry = run.below(6) == 0 ? run.pick(Duration.ZERO, run.hours()) : usual;
            SequenceStore.Stream stream = new SequenceStore.Stream("n", run.below(20) == 0 ? 0 : 1, expiry);
            SequenceStore.Reply now = run.request("look", () -> streams.look(stream), stream);
            long expected = now == null ? 1 : Math.max(1, now.expected());
            long number = expected + run.pick(-1, 0, 0, 0, 1, 2, 4);
            String owner = run.pick("a", "a", "b");
            String event = text(run);
            Duration lease = Duration.ofHours(2);
            SequenceStore.Seen known = run.recent(seen);
            switch (run.below(14)) {
                case 0, 1, 2 -> {
                    if (run.request("take", () -> streams.take(stream, owner, lease, known), owner, known)
                            instanceof SequenceStore.Turn turn)
                        seen.add(new SequenceStore.Seen(turn.expected() + run.below(2), turn.token()));
                }
                case 3, 4 -> run.request("done", () -> streams.done(stream, owner, number, lease), owner, number);
                case 5 -> run.request("renew", () -> streams.renew(stream, owner, lease), owner);
                case 6 -> run.request("release", () -> streams.release(stream, owner), owner);
                case 7 -> run.request("backlog", () -> streams.backlog(stream));
                case 8 -> run.request("skip", () -> streams.skip(stream, number), number);
                case 9 -> run.request("forget", () -> streams.forget(stream));
                default -> run.request("offer", () -> streams.offer(stream, number, event, 4), number, event);
            }
        });
    }
}
