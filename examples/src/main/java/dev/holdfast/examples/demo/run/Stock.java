package dev.holdfast.examples.demo.run;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.examples.demo.worker.FromWorker.Doubt;
import dev.holdfast.lock.OutcomeUnknownException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/** The coordinator's access to the counters: adds stock for every round of orders, and reads what they say. */
final class Stock {

    private final Holdfast holdfast;
    private final String prefix;
    private final List<String> items;
    private final long pieces;
    private final Queue<CompletableFuture<?>> open = new ConcurrentLinkedQueue<>();
    private final Queue<Doubt> doubts = new ConcurrentLinkedQueue<>();
    private CompletableFuture<Map<String, Long>> asked = CompletableFuture.completedFuture(Map.of());
    private volatile Map<String, Long> latest = Map.of();
    private volatile int deliveries;

    Stock(Holdfast holdfast, String prefix, List<String> items, long pieces) {
        this.holdfast = holdfast;
        this.prefix = prefix;
        this.items = items;
        this.pieces = pieces;
    }

    /** Begins to add the same number of pieces of every item. */
    void deliver() {
        // Counted first: otherwise the checks could take pieces sold meanwhile for oversold.
        deliveries++;
        for (String item : items) {
            String counter = "stock:" + item;
            open.add(counter(counter).addAsync(pieces).toCompletableFuture().exceptionally(failure -> {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                if (!(cause instanceof OutcomeUnknownException)) throw new CompletionException(cause);
                doubts.add(new Doubt("(delivery)", counter, -pieces));
                return 0L;
            }));
        }
    }

    private AtomicCounter counter(String name) {
        return holdfast.counter(prefix + name);
    }

    /** Waits for what was begun. */
    void finish() {
        open.forEach(CompletableFuture::join);
    }

    /** Deliveries with an unknown outcome. */
    List<Doubt> doubts() {
        return List.copyOf(doubts);
    }

    /** The number of pieces of each item delivered so far. */
    long delivered() {
        return deliveries * pieces;
    }

    /** Begins to read these counters, unless an earlier read is not over. If it fails, the earlier values stay. */
    void ask(List<String> counters) {
        if (!asked.isDone()) return;
        asked = each(counters, AtomicCounter::getAsync).whenComplete((values, failure) -> {
            if (failure == null) latest = values;
        });
    }

    /** Reads these counters for the last time, after any earlier read. */
    void read(List<String> counters) {
        asked.exceptionally(_ -> Map.of()).join();
        latest = each(counters, AtomicCounter::getAsync).join();
    }

    /** The counters that were read last. */
    List<LiveState.Counter> latest() {
        String of = Long.toString(delivered());
        return latest.entrySet().stream()
                .map(counter -> new LiveState.Counter(
                        counter.getKey(),
                        Long.toString(counter.getValue()),
                        counter.getKey().startsWith("stock:") ? of : null))
                .toList();
    }

    /** The last values of these counters, which are then reset, so that nothing stays on a server that existed before. */
    Map<String, Long> take(Collection<String> counters) {
        return each(counters, AtomicCounter::resetAsync).join();
    }

    private CompletableFuture<Map<String, Long>> each(
            Collection<String> counters, Function<AtomicCounter, CompletionStage<Long>> operation) {
        Map<String, CompletableFuture<Long>> begun = new LinkedHashMap<>();
        counters.forEach(name -> begun.put(name, operation.apply(counter(name)).toCompletableFuture()));
        return CompletableFuture.allOf(begun.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    Map<String, Long> values = new LinkedHashMap<>();
                    begun.forEach((name, value) -> values.put(name, value.join()));
                    return values;
                });
    }
}
