package dev.holdfast.examples.spring;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.h2.tools.Server;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ScriptUtils;

/** The database that the demo's instances share: H2 in memory, on the loopback interface. */
final class DemoDatabase implements AutoCloseable {

    private final String password = UUID.randomUUID().toString();

    /** Keeps the database alive. */
    private final Connection connection;

    private final Server server;

    DemoDatabase() throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        connection = DriverManager.getConnection("jdbc:h2:mem:shop", "shop", password);
        ScriptUtils.executeSqlScript(connection, new ClassPathResource("schema.sql"));
        server = Server.createTcpServer("-tcpPort", "0").start();
    }

    /** The arguments with which an instance connects. */
    List<String> arguments() {
        return List.of(
                "--spring.datasource.url=jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:shop",
                "--spring.datasource.username=shop",
                "--spring.datasource.password=" + password);
    }

    @Override
    public void close() throws SQLException {
        server.stop();
        connection.close();
    }
}
