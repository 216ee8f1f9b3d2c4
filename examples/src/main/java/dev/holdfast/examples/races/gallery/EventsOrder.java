package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.sequence.Sequencer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Each order is placed, paid, packed, sent and delivered, in this sequence. The events are numbered and distributed
 * over the JVMs in turn, as a broker does with several consumers. Which thread handles its event first is chance.
 */
@Card(
        name = "events-order",
        title = "order events that arrive out of sequence",
        trouble = "The older of two events is applied after the newer one, and the order has an outdated status.",
        cure = "A sequencer holds an event back until all earlier ones are handled, in any JVM, and drops "
                + "duplicates.")
final class EventsOrder implements Race {

    private static final int STATUSES = 5;

    /** An order changes to this status: from 1, placed, to 5, delivered. */
    record Event(long order, long status) {

        static final Codec<Event> CODEC = Codec.of(
                event -> event.order + " " + event.status,
                text -> new Event(Long.parseLong(text.split(" ")[0]), Long.parseLong(text.split(" ")[1])));

        /** The event with this number, from 1. */
        static Event of(long number) {
            return new Event((number - 1) / STATUSES, 1 + (number - 1) % STATUSES);
        }
    }

    private final AtomicLong received = new AtomicLong();
    private final AtomicLong offered = new AtomicLong();
    private @Nullable Sequencer<Event> sequencer;

    @Override
    public long tasks() {
        return 900;
    }

    @Override
    public void open(Place here) {
        sequencer =
                Sequencer.on(here.counters(), here.name("events"), Event.CODEC, handed -> apply(here, handed.event()));
    }

    @Override
    public void naive(Place here) throws InterruptedException {
        long number = next(here);
        here.gap();
        // naive: a later event may already have been applied
        apply(here, Event.of(number));
    }

    @Override
    public void remedy(Place here) throws InterruptedException {
        long number = next(here);
        here.gap();
        // remedy: applied in sequence order
        sequencer.offer(number, Event.of(number));
        offered.accumulateAndGet(number, Math::max);
    }

    /** The number of the next event that this JVM receives. */
    private long next(Place here) {
        return received.getAndIncrement() * here.workers() + here.worker();
    }

    private static void apply(Place here, Event event) {
        AtomicCounter status = here.counter("status of " + event.order);
        status.set(event.status);
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        long wrong = 0;
        long shown = 0;
        long orders = (done.attempts() + STATUSES - 1) / STATUSES;
        for (long order = 0; order < orders; order++) {
            long status = here.counter("status of " + order).get();
            wrong += status == Math.min(STATUSES, done.attempts() - order * STATUSES) ? 0 : 1;
            shown += status > 0 ? 1 : 0;
        }
        return new Verdict(wrong, shown, wrong + " of " + orders + " orders have a status that is out of date");
    }

    /**
     * Waits until the sequencer has handled all events: none is missing any more. After a failed attempt one may be
     * missing for ever, so the wait is limited.
     */
    @Override
    public void close() throws InterruptedException {
        if (sequencer != null) {
            long last = offered.get();
            for (int looks = 0; last > 0 && sequencer.expected() <= last && looks < 1_000; looks++) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            sequencer.close();
        }
    }
}
