package dev.holdfast.lock.fence;

import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The system's MariaDB, which refuses transactions that have read before another one changed a row. */
final class MariaServer extends DatabaseServer {

    private static final List<Path> USUAL = List.of(Path.of("/usr/sbin"), Path.of("/usr/bin"));

    private MariaServer(Path data, int port, Process server) {
        super(data, "jdbc:mariadb://127.0.0.1:" + port + "/mysql?user=root&sslMode=disable", server);
    }

    /** Starts it; empty if none is installed. */
    static Optional<MariaServer> start() throws IOException, InterruptedException {
        Optional<Path> programs = find("mariadbd", USUAL);
        Optional<Path> tools = find("mariadb-install-db", USUAL);
        if (programs.isEmpty() || tools.isEmpty()) return Optional.empty();
        Path data = Files.createTempDirectory("holdfast-mariadb");
        String installed = "--basedir=" + programs.get().getParent();
        initialize(
                List.of(
                        tools.get().resolve("mariadb-install-db").toString(),
                        "--no-defaults",
                        installed,
                        "--datadir=" + data,
                        "--auth-root-authentication-method=normal",
                        "--skip-test-db",
                        "--user=" + System.getProperty("user.name")),
                data);
        int port = Ports.free();
        Process server = run(
                List.of(
                        programs.get().resolve("mariadbd").toString(),
                        "--no-defaults",
                        installed,
                        "--datadir=" + data,
                        "--user=" + System.getProperty("user.name"),
                        "--bind-address=127.0.0.1",
                        "--port=" + port,
                        "--socket=" + data.resolve("socket"),
                        "--innodb-flush-log-at-trx-commit=0",
                        "--innodb-snapshot-isolation=ON"),
                data);
        MariaServer started = new MariaServer(data, port, server);
        started.await();
        return Optional.of(started);
    }
}
