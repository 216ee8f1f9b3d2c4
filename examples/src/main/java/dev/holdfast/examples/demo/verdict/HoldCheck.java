package dev.holdfast.examples.demo.verdict;

import dev.holdfast.examples.common.Faults;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Sql;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.ledger.Ledger;
import dev.holdfast.examples.demo.ledger.Ledger.Lapse;
import java.sql.SQLException;

/**
 * Checks the holds of each lock in the order of their start: tokens strictly grow, and holds do not
 * {@linkplain OverlapCheck overlap}. Tokens must also grow from entry to entry of the ledger.
 *
 * <p>A worker may be stopped between the grant and its first look at the clock. If the lease has expired by then, its
 * start is too late to order its token. Such late starts are counted, and the tokens in the ledger still have to grow.
 */
public final class HoldCheck {

    /** A line for each hold whose token is not above that of the one before it. */
    private static final String TOKENS = """
            SELECT 'worker ' || worker || ' thread ' || thread || ' entered ' || account || ' with token ' || token
                || ' after worker ' || worker_before || ' thread ' || thread_before || ' with ' || token_before
            FROM (
                SELECT *, LAG(token) OVER by_time AS token_before, LAG(worker) OVER by_time AS worker_before,
                    LAG(thread) OVER by_time AS thread_before
                FROM holds WHERE expired > entered WINDOW by_time AS (PARTITION BY account ORDER BY entered))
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

    private static final String CLOSEST = """
            SELECT MIN(entered - before) FROM (
                SELECT entered, LAG(exited) OVER (PARTITION BY account ORDER BY entered) AS before
                FROM holds)
            WHERE entered >= before
            """;

    private static final String COUNTS = """
            SELECT COUNT(*), COUNT(DISTINCT CASE WHEN expired > entered THEN account END),
                COUNT(CASE WHEN expired <= entered THEN 1 END)
            FROM holds
            """;

    private final Ledger ledger;
    private final Sql sql;
    private final Lapse lapse;
    private final Lapse outage;

    /**
     * @param lapse the time in which grants may have been lost
     * @param outage the time in which renewals may have failed
     */
    public HoldCheck(Ledger ledger, Lapse lapse, Lapse outage) {
        this.ledger = ledger;
        this.sql = ledger.sql();
        this.lapse = lapse;
        this.outage = outage;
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
        OverlapCheck check = new OverlapCheck(1, lapse, outage);
        ledger.eachHold(check::add);
        String gap = sql.find(CLOSEST)
                .map(closest -> ", smallest gap " + ((Number) closest).longValue() / 1_000 + " us")
                .orElse("");
        return check.finding(check.hasExplained() ? "no unexplained overlap" : "no overlap", seen() + gap);
    }
}
