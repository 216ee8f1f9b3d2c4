package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.AtomicCounter;

/** One number in Redis, incremented by all threads of all JVMs. */
@Card(
        name = "shared-counter",
        title = "the threads of several JVMs increment one counter",
        trouble = "Read-modify-write is not atomic, so concurrent updates are lost.",
        cure = "The counter increments atomically in Redis, and concurrent increments in one JVM share a round trip.")
final class SharedCounter implements Race {

    @Override
    public void naive(Place here) throws InterruptedException {
        AtomicCounter count = here.counter("count");
        long before = count.get();
        here.gap();
        // naive: other threads may have read the same number
        count.set(before + 1);
    }

    @Override
    public void remedy(Place here) {
        AtomicCounter count = here.counter("count");
        // remedy: atomic in Redis
        count.increment();
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        long count = here.counter("count").get();
        return Verdict.compare(done.attempts(), count, "the counter is " + count);
    }
}
