package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.Counters;
import dev.holdfast.examples.remedies.EventHistory;

/** A customer's account, to which two services book: the shop pays back returned goods, and the bank pays interest. */
@Card(
        name = "written-balance",
        title = "two services that each write the balance of an account",
        trouble = "Each service writes the balance it computed, and overwrites the other's concurrent update.",
        cure = "Event sourcing: each event is appended under the next sequence number, and the balance is their sum.")
final class WrittenBalance implements Race {

    /** Each booking, so that those that are missing can be counted. */
    private static final long CENT = 1;

    private static final Codec<Long> NUMBER = Codec.of(String::valueOf, Long::valueOf);

    @Override
    public void naive(Place here) throws InterruptedException {
        AtomicCounter balance = here.counter("balance");
        long before = balance.get();
        here.gap();
        // naive: the other service may have changed the balance
        balance.set(before + CENT);
    }

    @Override
    public void remedy(Place here) {
        EventHistory<Long, Long> account = account(here.counters(), here.name("account"));
        // remedy: if this sequence number is taken, read the new events and retry
        account.append(balance -> CENT);
    }

    static EventHistory<Long, Long> account(Counters counters, String name) {
        return new EventHistory<>(counters, name, NUMBER, NUMBER, Place.TEMPORARY_VALUES, 0L, Long::sum);
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        // One of them is empty: it is the other code's.
        long written = here.counter("balance").get();
        EventHistory<Long, Long> account = account(here.counters(), here.name("account"));
        long recorded = account.replay().state();
        long wrongSnapshot = Math.abs(recorded - account.read().state());
        long balance = written + recorded;
        return new Verdict(
                Math.abs(done.attempts() - balance) + wrongSnapshot,
                balance,
                "a balance of " + balance + " after " + done.attempts() + " bookings of one cent");
    }
}
