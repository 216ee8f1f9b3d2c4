package dev.holdfast.examples.demo.ledger;

import dev.holdfast.examples.common.Database;
import dev.holdfast.examples.common.Sql;
import dev.holdfast.examples.demo.orders.Order;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's side of the ledger: creates the database in a file, serves it on 127.0.0.1, records the holds, and
 * reads everything back for the checks.
 *
 * <p>Not safe for use by several threads, except {@link #audit}.
 */
public final class Ledger implements AutoCloseable {

    /**
     * One order in the ledger.
     *
     * @param accepted whether there was stock; a rejected order costs nothing
     * @param token of the hold that wrote it
     */
    public record Entry(Order order, boolean accepted, long token, int worker, int thread) {

        /** What it adds to the balance, in cents. */
        public long amount() {
            return accepted ? order.amount() : 0;
        }
    }

    /**
     * The audit of one hold, as the worker reported it.
     *
     * @param order what it was for
     * @param entered monotonic nanoseconds, on the same clock in all processes of one machine; taken after the lock was
     *     acquired
     * @param exited taken before the lock was released, also if the lease was lost; the time of the crash if the holder
     *     was killed
     * @param expired the last known deadline if the lease was lost before {@code exited}; otherwise {@code exited}
     * @param paused whether the demo has suspended the worker between its request and {@code exited}
     */
    public record Hold(
            String order,
            String account,
            long token,
            int worker,
            int thread,
            long entered,
            long exited,
            long expired,
            boolean paused) {

        /** Whether an injected pause explains that others were admitted at this time: it outlasted the lease. */
        public boolean isPausedPastLease(long at) {
            return paused && expired <= at;
        }
    }

    /**
     * The last moments of a killed primary. A primary acknowledges writes before its replicas have them, so writes of this
     * time may be lost when a replica takes over. The replicas have all older writes.
     */
    public record Lapse(long from, long to) {

        /** No primary was killed: no time at all. */
        public static final Lapse NONE = new Lapse(Long.MAX_VALUE, Long.MIN_VALUE);

        /** The second before this moment: far longer than the replication lag between servers on one machine. */
        public static Lapse before(long death) {
            return new Lapse(death - TimeUnit.SECONDS.toNanos(1), death);
        }

        /** Whether the hold was not over before it began, and began before it was over. */
        public boolean meets(Hold hold) {
            return hold.entered <= to && hold.exited >= from;
        }
    }

    private static final String[] SCHEMA = {
        "CREATE TABLE accounts(id VARCHAR(64) PRIMARY KEY, balance BIGINT NOT NULL, entries BIGINT NOT NULL,"
                + " last_token BIGINT NOT NULL)",
        "CREATE TABLE entries(seq BIGINT GENERATED ALWAYS AS IDENTITY, order_id VARCHAR(80) PRIMARY KEY,"
                + " account VARCHAR(64) NOT NULL, item VARCHAR(64) NOT NULL, quantity INT NOT NULL,"
                + " cents BIGINT NOT NULL, accepted BOOLEAN NOT NULL, token BIGINT NOT NULL,"
                + " worker INT NOT NULL, thread INT NOT NULL)",
        "CREATE TABLE holds(account VARCHAR(64) NOT NULL, token BIGINT NOT NULL, worker INT NOT NULL,"
                + " thread INT NOT NULL, entered BIGINT NOT NULL, exited BIGINT NOT NULL,"
                + " expired BIGINT NOT NULL, paused BOOLEAN NOT NULL)",
        "CREATE ALIAS BOOK FOR '" + LedgerClient.class.getName() + ".book'"
    };

    private static final String ENTRIES =
            "SELECT order_id, account, item, quantity, cents, accepted, token, worker, thread FROM entries WHERE ";

    /** Whether the hold that wrote an entry overlaps a lapse. */
    private static final String OF_LAPSE = "EXISTS (SELECT 1 FROM holds WHERE holds.account = entries.account"
            + " AND holds.token = entries.token AND entered <= ? AND exited >= ?)";

    private final ExecutorService auditor = Executors.newSingleThreadExecutor();
    private final AtomicReference<@Nullable SQLException> failure = new AtomicReference<>();
    private final Database database;

    private Ledger(Database database) {
        this.database = database;
    }

    /** Creates an empty ledger in this directory, with an account for each of these names. */
    public static Ledger create(Path directory, Collection<String> accounts) throws SQLException {
        Database database = Database.create(directory);
        for (String table : SCHEMA) database.sql().update(table);
        for (String account : accounts) database.sql().update("INSERT INTO accounts VALUES(?, 0, 0, 0)", account);
        return new Ledger(database);
    }

    /** The JDBC address for a {@link LedgerClient}. */
    public String address() {
        return database.url();
    }

    /** The tables of accounts, entries and holds. */
    public Sql sql() {
        return database.sql();
    }

    /** Records a completed hold. Never blocks: another thread writes it. */
    public void audit(Hold hold) {
        Object[] row = {
            hold.account, hold.token, hold.worker, hold.thread, hold.entered, hold.exited, hold.expired, hold.paused
        };
        auditor.execute(() -> {
            try {
                sql().update("INSERT INTO holds VALUES(?, ?, ?, ?, ?, ?, ?, ?)", row);
            } catch (SQLException failed) {
                failure.set(failed);
            }
        });
    }

    /** Waits until all holds are recorded. */
    public void finishAudit() throws SQLException, InterruptedException {
        auditor.shutdown();
        boolean written = auditor.awaitTermination(1, TimeUnit.MINUTES);
        SQLException failed = failure.get();
        if (failed != null) throw failed;
        if (!written) throw new SQLException("the holds are not recorded within a minute");
        sql().update("CREATE INDEX by_time ON holds(account, entered)");
        sql().update("CREATE INDEX by_account ON entries(account)");
    }

    /** Reads every hold, without its order: lock by lock, in the order of their start. */
    public void eachHold(Consumer<Hold> sink) throws SQLException {
        sql().each(
                        "SELECT account, token, worker, thread, entered, exited, expired, paused FROM holds ORDER BY account, entered",
                        row -> sink.accept(new Hold(
                                "",
                                row.getString(1),
                                row.getLong(2),
                                row.getInt(3),
                                row.getInt(4),
                                row.getLong(5),
                                row.getLong(6),
                                row.getLong(7),
                                row.getBoolean(8))));
    }

    /** Reads every entry. */
    public void eachEntry(Consumer<Entry> sink) throws SQLException {
        sql().each(ENTRIES + "TRUE", row -> sink.accept(entry(row)));
    }

    /** Reads the entries that were written during this time. */
    public void eachEntryOf(Lapse lapse, Consumer<Entry> sink) throws SQLException {
        sql().each(ENTRIES + OF_LAPSE, row -> sink.accept(entry(row)), lapse.to, lapse.from);
    }

    /** The entry of this order, if there is one. */
    public Optional<Entry> entry(String order) throws SQLException {
        List<Entry> found = new ArrayList<>();
        sql().each(ENTRIES + "order_id = ?", row -> found.add(entry(row)), order);
        return found.stream().findFirst();
    }

    private static Entry entry(ResultSet row) throws SQLException {
        Order order = new Order(row.getString(1), row.getString(2), row.getString(3), row.getInt(4), row.getLong(5));
        return new Entry(order, row.getBoolean(6), row.getLong(7), row.getInt(8), row.getInt(9));
    }

    /** Ends the server and the database; the file stays where it is. */
    @Override
    public void close() throws SQLException {
        auditor.shutdownNow();
        database.close();
    }
}
