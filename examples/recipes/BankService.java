import dev.holdfast.lock.fence.JdbcOnceGate;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The service behind a saga's step, for docs/features/sagas.md. It deduplicates both calls, and blocks a late action.
 *
 * <p>The compensation inserts the action's key too. If that insert succeeds, the action has not run, and it can no longer run.
 * An action whose key is already taken succeeds only if its charge still stands. That protects a saga whose id runs again.
 */
class BankService { // call each method in a transaction, and roll back if the method throws
    interface Ledger {
        void charge(Connection connection, String order, String key) throws SQLException;
        void refund(Connection connection, String chargeKey) throws SQLException;
        boolean isCharged(Connection connection, String chargeKey) throws SQLException; // false after a refund, even one by hand
    }

    private static final JdbcOnceGate GATE = JdbcOnceGate.inDefaultTable(); // create its table with GATE.ddl()

    static void perform(Connection connection, Ledger ledger, String order, String key) throws SQLException {
        if (GATE.admit(connection, key)) ledger.charge(connection, order, key);
        else if (!ledger.isCharged(connection, key)) throw new IllegalStateException("the charge " + key + " was cancelled");
    }

    static void undo(Connection connection, Ledger ledger, String actionKey, String key) throws SQLException {
        if (!GATE.admit(connection, key)) return; // a repeated compensation
        boolean neverCharged = GATE.admit(connection, actionKey); // from now on, the gate refuses the action
        if (!neverCharged) ledger.refund(connection, actionKey);
    }
}
