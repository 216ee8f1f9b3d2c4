package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.BufferOptions;
import dev.holdfast.counter.BufferedCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the visits of three pages, far too many for a round trip each. Every JVM adds up its own visits, and writes
 * the sums from time to time.
 */
@Card(
        name = "analytics",
        title = "visit counters that each JVM buffers and flushes periodically",
        trouble =
                "Visits are lost while a sum is reset, and a JVM overwrites the total that another JVM has just written.",
        cure = "The buffer loses no increment when it is flushed, and Redis applies each flush exactly once.")
final class Analytics implements Race {

    private static final int PAGES = 3;
    private static final int FLUSH = 1_000;
    private static final BufferOptions OFTEN = BufferOptions.defaults().withCounter(Place.TEMPORARY);

    private @Nullable Place jvm;
    private final List<LongAdder> sums = new ArrayList<>();
    private final List<AtomicCounter> totals = new ArrayList<>();
    private final List<BufferedCounter> buffers = new ArrayList<>();

    @Override
    public void open(Place here) {
        jvm = here;
        for (int page = 0; page < PAGES; page++) {
            sums.add(new LongAdder());
            totals.add(here.counter("page " + page));
            buffers.add(here.counters().buffered(here.name("page " + page), OFTEN));
        }
    }

    @Override
    public void naive(Place here) throws InterruptedException {
        int page = page(here);
        sums.get(page).increment();
        if (here.attempt() % FLUSH == 0) {
            flush(here, page);
        }
    }

    private void flush(Place here, int page) throws InterruptedException {
        long sum = sums.get(page).sumThenReset();
        if (sum > 0) {
            AtomicCounter total = totals.get(page);
            long before = total.get();
            here.gap();
            // naive: another JVM may write in between
            total.set(before + sum);
        }
    }

    @Override
    public void remedy(Place here) {
        BufferedCounter visits = buffers.get(page(here));
        // remedy: buffered, and flushed to Redis every second
        visits.increment();
    }

    private static int page(Place here) {
        return (int) (here.attempt() % PAGES);
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        long visits = 0;
        for (int page = 0; page < PAGES; page++) {
            visits += here.counter("page " + page).get();
        }
        return Verdict.compare(done.attempts(), visits, visits + " visits in total");
    }

    /** Both versions write their remaining sums here. That takes time, which counts as part of the run. */
    @Override
    public void close() throws InterruptedException {
        for (int page = 0; page < sums.size(); page++) {
            flush(jvm, page);
        }
        buffers.forEach(BufferedCounter::close);
    }
}
