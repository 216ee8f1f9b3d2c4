package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.FleetClient;
import dev.holdfast.bench.subject.FleetClient.Hold;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.bench.trial.Fleet.Activity;
import dev.holdfast.rig.ParentJvm;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The JVM that runs one library's fleets, one of each size. It replies to every {@link Request} with the {@link Counts}. */
final class FleetMain {

    sealed interface Request {}

    /** @param uris the servers of each fleet, by its number of clients */
    record Connect(Subject subject, Map<Integer, String> uris) implements Request {}

    record Start(Activity activity) implements Request {}

    record Count() implements Request {}

    /** Total acquisitions and failed calls, by fleet size. */
    record Counts(Map<Integer, Long> holds, Map<Integer, Long> errors) {}

    private static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor();
    private static final long RETRY_MILLIS = 1_000;
    private static final long PACE_MILLIS = 1_000;

    private final List<FleetClient> clients;
    private final AtomicLong holds = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();
    private volatile Activity current = Activity.IDLE;

    /** Each client uses a lock once, so that it has opened whatever it opens lazily. */
    private FleetMain(int size, Supplier<FleetClient> factory) {
        clients = IntStream.range(0, size)
                .parallel()
                .mapToObj(number -> {
                    FleetClient client = factory.get();
                    client.lock("own:" + number)
                            .thenCompose(Hold::release)
                            .handle((released, failure) -> failure == null ? 0 : errors.incrementAndGet())
                            .toCompletableFuture()
                            .join();
                    return client;
                })
                .toList();
    }

    /** One client every 2 ms: a thousand subscriptions at once would time out in the shared event loop. */
    private void start(Activity activity) throws InterruptedException {
        current = activity;
        if (!activity.involves(clients.size())) return;
        for (int number = 0; number < clients.size(); number++) {
            loop(clients.get(number), activity, activity == Activity.PACED ? "own:" + number : "shared");
            // Paced clients are spread over their period, so that no burst falls on the edge of a window.
            Thread.sleep(activity == Activity.PACED ? PACE_MILLIS / clients.size() : 2);
        }
    }

    /** Acquires, holds and releases, again and again until another activity starts. */
    @SuppressWarnings("FutureReturnValueIgnored") // failures are counted, and the loop goes on
    private void loop(FleetClient client, Activity activity, String name) {
        if (activity != current) return;
        long begin = System.nanoTime();
        CompletionStage<Hold> acquired = activity == Activity.SEMAPHORE ? client.permit(name) : client.lock(name);
        acquired.thenCompose(hold -> {
                    holds.incrementAndGet();
                    CompletableFuture<Hold> expired = new CompletableFuture<>();
                    TIMER.schedule(() -> expired.complete(hold), activity.holdMillis, TimeUnit.MILLISECONDS);
                    return expired;
                })
                .thenCompose(Hold::release)
                .whenComplete((released, failure) -> {
                    if (failure != null) errors.incrementAndGet();
                    long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
                    long paced = activity == Activity.PACED ? PACE_MILLIS - took : 0;
                    long pause = failure == null ? paced : RETRY_MILLIS;
                    TIMER.schedule(() -> loop(client, activity, name), pause, TimeUnit.MILLISECONDS);
                });
    }

    public static void main(String[] args) {
        try {
            serve(ParentJvm.connect());
        } catch (Throwable failure) {
            // The parent reports the last line. The libraries' threads would keep this JVM alive.
            System.err.println(failure);
            Runtime.getRuntime().halt(1);
        }
    }

    private static void serve(ParentJvm parent) throws IOException, InterruptedException {
        Map<Integer, FleetMain> fleets = new TreeMap<>();
        while (true) {
            Request request = parent.next(Request.class);
            if (request instanceof Connect connect) {
                connect.uris()
                        .forEach((size, uri) ->
                                fleets.put(size, new FleetMain(size, FleetClient.factory(connect.subject(), uri))));
            } else if (request instanceof Start start && start.activity() != Activity.IDLE) {
                for (FleetMain fleet : fleets.values()) fleet.start(start.activity());
            }
            Counts counts = new Counts(new HashMap<>(), new HashMap<>());
            fleets.forEach((size, fleet) -> {
                counts.holds().put(size, fleet.holds.get());
                counts.errors().put(size, fleet.errors.get());
            });
            parent.send(counts);
        }
    }
}
