package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.holdfast.Holdfast;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Runs workers side by side. It is also their gateway, and fails the test if they break one of its rules. */
class Batch implements Worker.Gateway {

    private final Queue<Long> charged = new ConcurrentLinkedQueue<>();
    private final Set<String> busy = ConcurrentHashMap.newKeySet();
    private final Set<String> violations = ConcurrentHashMap.newKeySet();
    private final AtomicInteger calls = new AtomicInteger();

    @Override
    public void charge(long job, String account, long fencingToken) throws InterruptedException {
        if (!busy.add(account)) violations.add("two jobs at once on " + account);
        if (calls.incrementAndGet() > 2) violations.add("more than two calls at once");
        Thread.sleep(2); // gives other workers time to interfere
        charged.add(job);
        calls.decrementAndGet();
        busy.remove(account);
    }

    /** Runs one worker per client until the batch is done, and checks the gateway's rules. */
    void runOn(Holdfast... clients) throws Exception {
        run(Worker::new, this, clients);
        assertEquals(Set.of(), violations);
    }

    /** Fails unless every worker survives and sees the whole batch done. */
    static void run(Supplier<Worker> factory, Worker.Gateway gateway, Holdfast... clients) throws Exception {
        List<Callable<Long>> workers = new ArrayList<>();
        for (Holdfast client : clients) workers.add(() -> factory.get().run(client, "test", gateway));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Long> worker : threads.invokeAll(workers)) assertEquals(Worker.JOBS, worker.get());
        } finally {
            threads.shutdownNow();
        }
    }

    void assertNoJobWasLost() {
        assertEquals(
                LongStream.rangeClosed(1, Worker.JOBS).boxed().toList(),
                charged.stream().distinct().sorted().toList());
    }

    void assertEachJobWasDoneOnce() {
        assertEquals(
                LongStream.rangeClosed(1, Worker.JOBS).boxed().toList(),
                charged.stream().sorted().toList());
    }
}
