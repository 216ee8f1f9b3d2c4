package dev.holdfast.examples.demo.verdict;

import dev.holdfast.examples.common.Faults;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.ledger.Ledger;
import dev.holdfast.examples.demo.orders.Order;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The ledger is exact: every order that was dealt is in it, as it was; nothing else is; and the balance of every
 * account, kept by its single writes, is the sum of its entries.
 */
public final class LedgerCheck {

    /** A line for each account that differs. */
    private static final String BALANCES = """
            SELECT 'account ' || id || ' says ' || balance || ' in ' || entries || ' entries, its entries are '
                || amount || ' in ' || number
            FROM (
                SELECT id, balance, accounts.entries, COUNT(order_id) AS number,
                    COALESCE(SUM(CASE WHEN accepted THEN quantity * cents ELSE 0 END), 0) AS amount
                FROM accounts LEFT JOIN entries ON account = id
                GROUP BY id, balance, accounts.entries)
            WHERE balance <> amount OR entries <> number
            """;

    private LedgerCheck() {}

    /** @param dealt every distinct order that the workers were given */
    public static Finding finding(Ledger ledger, Set<Order> dealt) throws SQLException {
        Faults faults = new Faults();
        Set<String> missing = dealt.stream().map(Order::id).collect(Collectors.toCollection(HashSet::new));
        int orders = missing.size();
        ledger.eachEntry(entry -> {
            Order order = entry.order();
            missing.remove(order.id());
            if (!dealt.contains(order)) {
                faults.add("order " + order.id() + " is in the ledger, but does not match any dispatched order");
            }
        });
        missing.forEach(order -> faults.add("order " + order + " was dispatched but is not in the ledger"));
        ledger.sql().each(BALANCES, row -> faults.add(row.getString(1)));
        return faults.finding(
                "ledger exact",
                Text.count(ledger.sql().number("SELECT COUNT(*) FROM entries"), "entry") + " for "
                        + Text.count(orders, "distinct order") + ", "
                        + Text.count(ledger.sql().number("SELECT COUNT(*) FROM accounts"), "balance")
                        + " checked against the entries");
    }
}
