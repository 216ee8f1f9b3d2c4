package dev.holdfast.examples.kafka;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.sequence.GapTooLargeException;
import dev.holdfast.counter.sequence.Handed;
import dev.holdfast.counter.sequence.Offered;
import dev.holdfast.counter.sequence.Sequencer;
import dev.holdfast.counter.sequence.SequencerOptions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/**
 * Applies the payments of each account in the order of their numbers. An open stream polls Redis, so a stream is open only while
 * payments that were offered here are waiting.
 */
public final class Accounts implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Accounts.class.getName());

    private static final SequencerOptions OPTIONS = SequencerOptions.defaults()
            .withFirst(1)
            .withLease(Duration.ofSeconds(5))
            .withRetryPause(Duration.ofMillis(200));

    private record Waiting(String amount, CompletableFuture<Void> applied) {}

    private record Stream(
            Sequencer<String> sequencer,
            AtomicInteger offers,
            AtomicBoolean offeringAgain,
            ConcurrentNavigableMap<Long, Waiting> waiting) {}

    private final Holdfast holdfast;
    private final DataSource database;
    private final Map<String, Stream> streams = new ConcurrentHashMap<>();
    private final ScheduledExecutorService sweeper = Executors.newSingleThreadScheduledExecutor();

    public Accounts(Holdfast holdfast, DataSource database) {
        this.holdfast = holdfast;
        this.database = database;
        var _ = sweeper.scheduleWithFixedDelay(() -> streams.forEach(this::sweep), 500, 500, TimeUnit.MILLISECONDS);
    }

    /**
     * Offers a payment, and returns a future that completes when it is in the database.
     *
     * @throws dev.holdfast.lock.HoldfastException if Redis is down or the account's buffer is full: offer the payment again
     */
    CompletableFuture<Void> offer(String account, long number, String amount) {
        Stream stream = streams.compute(account, (name, open) -> {
            Stream used = open == null ? open(name) : open;
            used.offers().incrementAndGet();
            return used;
        });
        try {
            if (offer(stream.sequencer(), account, number, amount) != Offered.BUFFERED)
                return CompletableFuture.completedFuture(null);
            return stream.waiting()
                    .computeIfAbsent(number, absent -> new Waiting(amount, new CompletableFuture<>()))
                    .applied();
        } finally {
            stream.offers().decrementAndGet();
        }
    }

    private Offered offer(Sequencer<String> sequencer, String account, long number, String amount) {
        try {
            return sequencer.offer(number, amount);
        } catch (GapTooLargeException e) {
            // A Redis that has lost the stream expects payment 1 again. The database knows the position.
            try {
                sequencer.skipTo(last(account) + 1);
            } catch (SQLException unreadable) {
                e.addSuppressed(unreadable);
                throw e;
            }
            return sequencer.offer(number, amount);
        }
    }

    int openStreams() {
        return streams.size();
    }

    private Stream open(String account) {
        return new Stream(
                Sequencer.on(
                        holdfast.counters(), "account:" + account, Codec.text(), OPTIONS, paid -> apply(account, paid)),
                new AtomicInteger(),
                new AtomicBoolean(),
                new ConcurrentSkipListMap<>());
    }

    /** Completes the payments that were applied meanwhile, by any instance, and closes the stream if it is idle. */
    private void sweep(String account, Stream stream) {
        try {
            if (!stream.waiting().isEmpty()) {
                // The database knows the position even if Redis has lost it in a failover.
                long due = stream.sequencer().skipTo(last(account) + 1);
                var applied = stream.waiting().headMap(due);
                for (var next = applied.pollFirstEntry(); next != null; next = applied.pollFirstEntry())
                    next.getValue().applied().complete(null);
                if (stream.offeringAgain().compareAndSet(false, true)) offerAgain(stream, due);
            }
            Stream kept = streams.computeIfPresent(
                    account,
                    (name, open) -> open.offers().get() == 0 && open.waiting().isEmpty() ? null : open);
            if (kept == null) stream.sequencer().close();
        } catch (SQLException | RuntimeException e) {
            LOG.log(System.Logger.Level.DEBUG, "Cannot check " + account + "; the next sweep retries", e);
        }
    }

    /**
     * Redis may have lost the buffered payments too, and Kafka does not redeliver them to a running consumer. Does not wait for the
     * handler, because one locked row would stop the sweeps of all accounts.
     */
    private static void offerAgain(Stream stream, long number) {
        Waiting payment = stream.waiting().get(number);
        if (payment == null) {
            stream.offeringAgain().set(false);
            return;
        }
        stream.sequencer().offerAsync(number, payment.amount()).whenCompleteAsync((offered, failure) -> {
            if (failure == null && offered != Offered.BUFFERED) offerAgain(stream, number + 1);
            else stream.offeringAgain().set(false); // the next sweep retries
        });
    }

    private long last(String account) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement query = connection.prepareStatement("SELECT last FROM account WHERE id = ?")) {
            query.setString(1, account);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
            }
        }
    }

    /** The number stands in the same transaction: a payment that comes again changes nothing. */
    private void apply(String account, Handed<String> payment) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement update = connection.prepareStatement(
                        "UPDATE account SET balance = balance + ?, last = ? WHERE id = ? AND last < ?")) {
            update.setLong(1, Long.parseLong(payment.event()));
            update.setLong(2, payment.sequence());
            update.setString(3, account);
            update.setLong(4, payment.sequence());
            update.executeUpdate();
        }
    }

    @Override
    public void close() {
        sweeper.shutdown();
        streams.values().forEach(stream -> stream.sequencer().close());
    }
}
