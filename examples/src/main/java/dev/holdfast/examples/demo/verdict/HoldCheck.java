package dev.holdfast.examples.demo.verdict;

import dev.holdfast.examples.common.Faults;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Sql;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.ledger.Ledger;
import dev.holdfast.examples.demo.ledger.Ledger.Lapse;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checks the holds of each lock in the order of their start: tokens strictly grow, and no hold starts before all
 * earlier ones have ended. Tokens must also grow from entry to entry of the ledger.
 *
 * <p>A worker may be stopped between the grant and its first look at the clock. If the lease has expired by then, the
 * worker knows it, and there is no hold; the ledger only has to refuse its write. Such late starts are counted and have
 * no order.
 *
 * <p>If a primary was killed, its last grants may be lost, and a second holder may be admitted beside the first. That
 * is no fault but the reason for fencing: such overlaps are counted, and the tokens in the ledger still have to grow.
 */
public final class HoldCheck {

    /** A line for each hold whose token is not above that of the one before it. */
    private static final String TOKENS = """
            SELECT 'worker ' || worker || ' thread ' || thread || ' entered ' || account || ' with token ' || token
                || ' after worker ' || worker_before || ' thread ' || thread_before || ' with ' || token_before
            FROM (
                SELECT *, LAG(token) OVER by_time AS token_before, LAG(worker) OVER by_time AS worker_before,
                    LAG(thread) OVER by_time AS thread_before
                FROM holds WHERE exited > entered WINDOW by_time AS (PARTITION BY account ORDER BY entered))
            WHERE token <= token_before
            """;

    /** A line for each entry of the ledger whose token is not above that of the one before it. */
    private static final String WRITTEN = """
            SELECT 'order ' || order_id || ' was written to ' || account || ' with token ' || token || ' after ' || before
            FROM (
                SELECT order_id, account, token, LAG(token) OVER (PARTITION BY account ORDER BY seq) AS before
                FROM entries)
            WHERE token <= before
            """;

    /** A line for each two holds at the same time, and whether the grant of the first one may be lost. */
    private static final String OVERLAPS = """
            SELECT 'worker ' || late.worker || ' thread ' || late.thread || ' entered ' || late.account || ' '
                || (early.exited - late.entered) / 1000 || ' us before worker ' || early.worker || ' thread '
                || early.thread || ' left', early.entered <= ? AND early.exited >= ?
            FROM holds early JOIN holds late ON late.account = early.account
                AND late.entered > early.entered AND late.entered < early.exited
            WHERE late.exited > late.entered
            """;

    private static final String CLOSEST = """
            SELECT MIN(entered - before) FROM (
                SELECT entered, LAG(exited) OVER (PARTITION BY account ORDER BY entered) AS before
                FROM holds WHERE exited > entered)
            """;

    private static final String COUNTS = """
            SELECT COUNT(*), COUNT(DISTINCT CASE WHEN exited > entered THEN account END),
                COUNT(CASE WHEN exited <= entered THEN 1 END)
            FROM holds
            """;

    private final Sql sql;
    private final Lapse lapse;

    /** @param lapse the time in which grants may have been lost */
    public HoldCheck(Ledger ledger, Lapse lapse) {
        this.sql = ledger.sql();
        this.lapse = lapse;
    }

    private String seen() throws SQLException {
        long[] counts = sql.numbers(COUNTS);
        String text = Text.count(counts[0], "acquisition") + " of " + Text.count(counts[1], "lock");
        return counts[2] == 0 ? text : text + ", " + counts[2] + " expired before use";
    }

    public Finding tokens() throws SQLException {
        Faults faults = new Faults();
        sql.each(TOKENS, row -> faults.add(row.getString(1)));
        sql.each(WRITTEN, row -> faults.add(row.getString(1)));
        return faults.finding("fencing tokens increase", seen());
    }

    public Finding overlaps() throws SQLException {
        Faults faults = new Faults();
        AtomicLong lost = new AtomicLong();
        sql.each(
                OVERLAPS,
                row -> {
                    if (row.getBoolean(2)) lost.incrementAndGet();
                    else faults.add(row.getString(1));
                },
                lapse.to(),
                lapse.from());
        String text = seen();
        if (lapse != Lapse.NONE) text += ", " + lost + " overlapping a grant lost in the failover";
        Optional<Object> closest = sql.find(CLOSEST);
        if (closest.isPresent()) {
            text += ", smallest gap " + ((Number) closest.get()).longValue() / 1_000 + " us";
        }
        return faults.finding("no overlap", text);
    }
}
