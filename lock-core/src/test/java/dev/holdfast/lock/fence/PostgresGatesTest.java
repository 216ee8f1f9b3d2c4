package dev.holdfast.lock.fence;

import dev.holdfast.lock.contract.FenceGateContract;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** On a real PostgreSQL; the fence gate at each level of isolation it has. */
@Tag("long")
class PostgresGatesTest {

    private static PostgresServer server;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        server = PostgresServer.start();
    }

    @AfterAll
    static void stop() throws IOException {
        if (server != null) server.close();
    }

    @Nested
    @ParameterizedClass
    @ValueSource(
            ints = {
                Connection.TRANSACTION_READ_COMMITTED,
                Connection.TRANSACTION_REPEATABLE_READ,
                Connection.TRANSACTION_SERIALIZABLE
            })
    class Fence extends FenceGateContract {

        @Parameter
        int isolation;

        @Override
        protected Gated open() throws SQLException {
            return new JdbcJournal(() -> server.connect(), isolation);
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
