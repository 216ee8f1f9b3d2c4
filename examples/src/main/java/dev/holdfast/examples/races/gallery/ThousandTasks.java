package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.examples.common.Web;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.PermitLease;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A server that can handle five calls at a time, and counts the calls that exceed this limit. */
@SuppressWarnings("try") // a lease is held, not used
@Card(
        name = "thousand-tasks",
        title = "a thousand tasks against a server that can handle five at a time",
        trouble = "Every task that sees a free slot starts, although another task may already have taken it.",
        cure = "A semaphore permit is acquired atomically, and expires if its holder crashes.")
final class ThousandTasks implements Race {

    private static final int LIMIT = 5;
    private static final Duration CALL = Duration.ofMillis(2);

    private final AtomicInteger inside = new AtomicInteger();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong tooMany = new AtomicLong();
    private @Nullable Web server;

    @Override
    public long tasks() {
        return 1_000;
    }

    @Override
    public void prepare(Place here) throws IOException {
        server = Web.serve(this::call);
        here.publish("server", server.url());
    }

    private void call() throws InterruptedException {
        calls.incrementAndGet();
        if (inside.incrementAndGet() > LIMIT) {
            tooMany.incrementAndGet();
        }
        TimeUnit.NANOSECONDS.sleep(CALL.toNanos());
        inside.decrementAndGet();
    }

    @Override
    public void naive(Place here) throws IOException, InterruptedException {
        AtomicCounter busy = here.counter("busy");
        // naive: other tasks see the same free slot
        while (busy.get() >= LIMIT) {
            here.rest(CALL);
        }
        here.gap();
        busy.increment();
        Web.get(here.find("server"));
        busy.decrement();
    }

    @Override
    public void remedy(Place here) throws IOException, InterruptedException {
        DistributedSemaphore room = here.holdfast().semaphore(here.name("room"), LIMIT);
        // remedy: one permit for each call
        try (PermitLease permit = room.acquire()) {
            Web.get(here.find("server"));
        }
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        return new Verdict(
                tooMany.get() + Math.abs(calls.get() - done.attempts()),
                calls.get(),
                calls.get() + " calls served, " + tooMany.get() + " of them beyond the limit");
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
    }
}
