package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.demo.run.LiveState.Caller;
import dev.holdfast.examples.demo.run.LiveState.Holder;
import dev.holdfast.examples.demo.run.LiveState.Queue;
import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.examples.demo.worker.FromWorker.Waiting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Works out who waits for which lock, and who holds it, from what the threads have reported. */
final class WaitQueues {

    private static final int SHOWN = 6;

    private record Waiter(int worker, Waiting request) {}

    private WaitQueues() {}

    /** The longest queues. A paused thread cannot take its turn, so it is in none. */
    static List<Queue> of(List<WorkerState> workers, Map<String, Holder> holders) {
        Map<String, List<Caller>> waiters = new TreeMap<>();
        workers.stream()
                .filter(WorkerState::isRunning)
                .flatMap(one -> one.waits.values().stream().map(request -> new Waiter(one.worker, request)))
                .sorted(Comparator.comparingLong(waiter -> waiter.request.at()))
                .forEach(waiter -> waiters.computeIfAbsent(waiter.request.account(), _ -> new ArrayList<>())
                        .add(new Caller(waiter.worker, waiter.request.thread())));
        return waiters.entrySet().stream()
                .sorted(Comparator.comparingInt(queue -> -queue.getValue().size()))
                .limit(SHOWN)
                .map(queue -> new Queue(queue.getKey(), holders.get(queue.getKey()), queue.getValue()))
                .toList();
    }

    /** Each lock's newest holder whose lease has not expired: the report of an earlier one's release may be on its way. */
    static Map<String, Holder> holders(List<WorkerState> workers, long now) {
        Map<String, Holder> holders = new HashMap<>();
        Map<String, Long> newest = new HashMap<>();
        for (WorkerState worker : workers) {
            for (Holding hold : worker.holds.values()) {
                if (!worker.hasExpired(hold, now) && newest.merge(hold.account(), hold.at(), Math::max) == hold.at()) {
                    holders.put(hold.account(), worker.holder(hold.thread()));
                }
            }
        }
        return holders;
    }
}
