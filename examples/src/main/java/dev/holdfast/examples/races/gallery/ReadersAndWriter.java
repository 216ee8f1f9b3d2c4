package dev.holdfast.examples.races.gallery;

import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.LockLease;

/**
 * A document in two parts, kept under two keys, which must be of the same edition. One thread writes new editions, all
 * others read.
 */
@SuppressWarnings("try") // a lease is held, not used
@Card(
        name = "readers-writer",
        title = "readers of a two-part document while a writer updates it",
        trouble = "A reader that runs between the two writes sees parts of different versions.",
        cure = "A read/write lock is shared by readers and exclusive for the writer, and neither side starves.")
final class ReadersAndWriter implements Race {

    @Override
    public void naive(Place here) throws InterruptedException {
        if (isWriter(here)) {
            write(here);
        } else {
            // naive: the second part may belong to another version
            read(here);
        }
    }

    @Override
    public void remedy(Place here) throws InterruptedException {
        DistributedReadWriteLock lock = here.holdfast().readWriteLock(here.name("document"));
        if (isWriter(here)) {
            try (LockLease alone = lock.writeLock().acquire()) {
                write(here);
            }
        } else {
            // remedy: no writer while readers hold the lock
            try (LockLease together = lock.readLock().acquire()) {
                read(here);
            }
        }
    }

    private static boolean isWriter(Place here) {
        return here.worker() == 1 && here.thread() == 1;
    }

    private static void write(Place here) {
        long edition = here.attempt() + 1;
        here.counter("part one").set(edition);
        here.counter("part two").set(edition);
        here.tally("written");
    }

    private static void read(Place here) throws InterruptedException {
        long one = here.counter("part one").get();
        here.gap();
        long two = here.counter("part two").get();
        here.tally(one == two ? "whole" : "torn");
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        long last = Math.abs(
                here.counter("part one").get() - here.counter("part two").get());
        long reads = done.count("whole") + done.count("torn");
        return new Verdict(
                done.count("torn") + last,
                Math.min(reads, done.count("written")),
                done.count("whole") + " consistent and " + done.count("torn") + " torn reads of "
                        + done.count("written") + " versions");
    }
}
