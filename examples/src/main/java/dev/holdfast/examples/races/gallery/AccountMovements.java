package dev.holdfast.examples.races.gallery;

import dev.holdfast.examples.common.Sql;
import dev.holdfast.lock.LockLease;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The account is a row in a database. Each withdrawal or deposit also writes a receipt, which is a row of its own and
 * never lost. The receipts show what the balance should be, and how many movements there were.
 */
@Card(
        name = "account",
        title = "withdrawals and deposits on rows of a database",
        trouble =
                "Two threads read the same balance, both find it sufficient, and the later write overwrites the earlier one.",
        cure = "Only the holder of the account's lock reads and writes, and the row rejects stale fencing tokens.")
final class AccountMovements implements Race {

    private static final long OPENING = 100;

    @Override
    public void prepare(Place here) throws SQLException {
        here.sql().update("CREATE TABLE account(balance BIGINT, movements BIGINT, fence BIGINT)");
        here.sql().update("INSERT INTO account VALUES(?, 0, 0)", OPENING);
        here.sql().update("CREATE TABLE receipt(amount BIGINT)");
    }

    @Override
    public void naive(Place here) throws SQLException, InterruptedException {
        long amount = amount();
        long[] seen = here.sql().numbers("SELECT balance, movements FROM account");
        long balance = seen[0] + amount;
        here.gap();
        if (balance >= 0) {
            // naive: the balance may have changed meanwhile
            here.sql().update("UPDATE account SET balance = ?, movements = ?", balance, seen[1] + 1);
            receipt(here, amount);
        }
    }

    @Override
    public void remedy(Place here) throws SQLException, InterruptedException {
        long amount = amount();
        // remedy: one holder at a time, and the row rejects a stale token
        try (LockLease lease = here.lock("account").acquire()) {
            long token = lease.fencingToken();
            // Raised before the balance is read: no earlier holder can write from now on, so the balance stays valid.
            here.sql().update("UPDATE account SET fence = ? WHERE fence <= ?", token, token);
            long[] seen = here.sql().numbers("SELECT balance, movements FROM account");
            long balance = seen[0] + amount;
            here.gap();
            if (balance >= 0 && write(here.sql(), balance, seen[1] + 1, token)) {
                receipt(here, amount);
            }
        }
    }

    private static boolean write(Sql sql, long balance, long movements, long token) throws SQLException {
        return sql.update("UPDATE account SET balance = ?, movements = ? WHERE fence = ?", balance, movements, token)
                == 1;
    }

    /** On average more is withdrawn than deposited, so the account runs dry. */
    private static long amount() {
        return ThreadLocalRandom.current().nextLong(-12, 11);
    }

    private static void receipt(Place here, long amount) throws SQLException {
        here.sql().update("INSERT INTO receipt VALUES(?)", amount);
    }

    @Override
    public Verdict judge(Place here, Tally done) throws SQLException {
        long[] account = here.sql().numbers("SELECT balance, movements FROM account");
        long[] receipts = here.sql().numbers("SELECT ? + COALESCE(SUM(amount), 0), COUNT(*) FROM receipt", OPENING);
        long lost = receipts[1] - account[1];
        boolean exact = account[0] == receipts[0] && account[0] >= 0;
        return new Verdict(
                lost == 0 && !exact ? 1 : Math.abs(lost),
                receipts[1],
                lost + " transactions lost, the balance is " + account[0] + " and should be " + receipts[0]);
    }
}
