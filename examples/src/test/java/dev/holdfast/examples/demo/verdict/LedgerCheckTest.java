package dev.holdfast.examples.demo.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.demo.ledger.Ledger;
import dev.holdfast.examples.demo.ledger.Ledger.Entry;
import dev.holdfast.examples.demo.ledger.LedgerClient;
import dev.holdfast.examples.demo.orders.Order;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LedgerCheckTest {

    private static final Order ONE = new Order("O-1", "A", "pen", 2, 150);
    private static final Order TWO = new Order("O-2", "A", "ink", 1, 500);

    @TempDir
    Path directory;

    private Ledger ledger;
    private LedgerClient client;

    @BeforeEach
    void open() throws SQLException {
        ledger = Ledger.create(directory, List.of("A", "B"));
        client = new LedgerClient(ledger.address());
        client.book(new Entry(ONE, true, 1, 1, 1));
    }

    @AfterEach
    void close() throws SQLException {
        client.close();
        ledger.close();
    }

    private Finding check() throws SQLException {
        return LedgerCheck.finding(ledger, Set.of(ONE, TWO));
    }

    @Test
    void exactLedgerPasses() throws SQLException {
        client.book(new Entry(TWO, false, 2, 1, 1));
        assertThat(check())
                .isEqualTo(new Finding(
                        "ledger exact",
                        true,
                        "2 entries for 2 distinct orders, 2 balances checked against the entries"));
    }

    @Test
    void lostOrderFails() throws SQLException {
        assertThat(check().passed()).isFalse();
        assertThat(check().details()).containsExactly("order O-2 was dispatched but is not in the ledger");
    }

    @Test
    void changedOrderFails() throws SQLException {
        client.book(new Entry(new Order("O-2", "A", "ink", 1, 501), false, 2, 1, 1));
        assertThat(check().details())
                .containsExactly("order O-2 is in the ledger, but does not match any dispatched order");
    }

    @Test
    void balanceThatMissesAnUpdateFails() throws SQLException {
        client.book(new Entry(TWO, false, 2, 1, 1));
        ledger.sql().update("UPDATE accounts SET balance = 0 WHERE id = 'A'");
        assertThat(check().details()).containsExactly("account A says 0 in 2 entries, its entries are 300 in 2");
    }
}
