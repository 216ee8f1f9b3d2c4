package dev.holdfast.lock.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.contract.FenceGateContract;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

/** On a real MariaDB; the fence gate at its default level of isolation and at the one below. */
@Tag("long")
class MariaGatesTest {

    private static MariaServer server;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        server = MariaServer.start()
                .orElseThrow(() -> new TestAbortedException("no MariaDB is installed: its package is mariadb-server"));
    }

    @AfterAll
    static void stop() throws IOException {
        if (server != null) server.close();
    }

    @Nested
    @ParameterizedClass
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
    class Fence extends FenceGateContract {

        @Parameter
        int isolation;

        @Override
        protected Gated open() throws SQLException {
            return new JdbcJournal(() -> server.connect(), isolation);
        }

        @Test
        @DisplayName(
                "A transaction that has read before a newer holder passed is told to begin again, by SQLSTATE 40001")
        void aTransactionWithAnOldSnapshotIsToldToBeginAgain() throws SQLException {
            JdbcFenceGate gate = JdbcFenceGate.inDefaultTable();
            try (Connection one = server.connect();
                    Connection other = server.connect();
                    Statement statement = one.createStatement()) {
                for (Connection each : new Connection[] {one, other}) {
                    each.setAutoCommit(false);
                    each.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
                }
                gate.admit(other, resource, 1);
                other.commit();
                statement.executeQuery("SELECT * FROM journal").close();
                gate.admit(other, resource, 2);
                other.commit();
                assertThatThrownBy(() -> gate.admit(one, resource, 3))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("40001"))
                        .hasMessageContaining("repeat this one");
                one.rollback();
                gate.admit(one, resource, 3);
                one.commit();
            }
        }
    }

    @Nested
    class Once extends OnceGateContract {

        @Override
        Connection connect() throws SQLException {
            Connection connection = server.connect();
            connection.setAutoCommit(false);
            return connection;
        }
    }
}
