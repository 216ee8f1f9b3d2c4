package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.version.VersionedValue;
import dev.holdfast.examples.remedies.PriceHistory;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Invoices that are written, and printed again later. Meanwhile the price of that day is corrected, because the change of midnight
 * was entered late. Every tenth of a second another item is sold, so that no history grows long.
 */
@Card(
        name = "late-price",
        title = "an invoice that is reprinted after a retroactive price correction",
        trouble = "The reprint uses the current price, so it differs from what the customer paid.",
        cure = "The price history is append-only (bitemporal), and each invoice records the version it was "
                + "based on.")
final class LatePrice implements Race {

    private static final Duration ITEM = Duration.ofMillis(100);
    private static final LocalDate YESTERDAY = LocalDate.of(2026, 1, 1);
    private static final long CENTS = 1_000;

    /** The thread that corrects prices does so after so many invoices. */
    private static final int CORRECTION = 4;

    /**
     * What the customer was sent.
     *
     * @param revision what was known of prices
     */
    private record Invoice(long item, int revision, long cents) {}

    /** The last invoice of each thread. */
    private final Map<Integer, Invoice> sent = new ConcurrentHashMap<>();

    @Override
    public void naive(Place here) throws InterruptedException {
        Invoice invoice = sent.get(here.thread());
        if (invoice != null) {
            // naive: the price may have been corrected since
            long copy = CENTS + corrections(here, invoice.item).get();
            compare(here, invoice, copy, copy);
        }
        long item = here.span(ITEM);
        sent.put(
                here.thread(),
                new Invoice(item, 0, CENTS + corrections(here, item).get()));
        here.gap();
        if (corrects(here)) {
            corrections(here, item).increment();
        }
    }

    @Override
    public void remedy(Place here) throws InterruptedException {
        Invoice invoice = sent.get(here.thread());
        if (invoice != null) {
            PriceHistory known = known(here, invoice.item);
            // remedy: the price of that day, as it was known then
            long copy = known.at(YESTERDAY, invoice.revision).orElse(CENTS);
            compare(here, invoice, copy, known.at(YESTERDAY).orElse(CENTS));
        }
        long item = here.span(ITEM);
        PriceHistory known = known(here, item);
        sent.put(
                here.thread(),
                new Invoice(item, known.revision(), known.at(YESTERDAY).orElse(CENTS)));
        here.gap();
        if (corrects(here)) {
            prices(here, item).update(LatePrice::corrected);
        }
    }

    private static PriceHistory corrected(Optional<PriceHistory> present) {
        PriceHistory known = present.orElse(PriceHistory.EMPTY);
        return known.with(YESTERDAY, known.at(YESTERDAY).orElse(CENTS) + 1);
    }

    /** By how many cents the price of the item was corrected. */
    private static AtomicCounter corrections(Place here, long item) {
        return here.counter("corrections of " + item);
    }

    private static VersionedValue<PriceHistory> prices(Place here, long item) {
        return VersionedValue.on(
                here.counters(), here.name("prices of " + item), PriceHistory.CODEC, Place.TEMPORARY_VALUES);
    }

    private static PriceHistory known(Place here, long item) {
        return prices(here, item).read().value().orElse(PriceHistory.EMPTY);
    }

    private static boolean corrects(Place here) {
        return here.thread() == 1 && here.attempt() % CORRECTION == 0;
    }

    private static void compare(Place here, Invoice invoice, long copy, long today) {
        if (copy != invoice.cents) {
            here.tally("wrong");
        }
        if (today != invoice.cents) {
            here.tally("corrected");
        }
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        long wrong = done.count("wrong");
        long corrected = done.count("corrected");
        return new Verdict(
                wrong,
                corrected,
                corrected + " invoices reprinted after a correction, " + wrong + " with a different amount");
    }
}
