package dev.holdfast.lock.fence;

import dev.holdfast.rig.FoundServer;
import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.opentest4j.TestAbortedException;

/** The PostgreSQL that {@linkplain FoundServer is found}. */
final class PostgresServer extends DatabaseServer {

    private PostgresServer(Path data, int port, Process server) {
        super(data, "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres", server);
    }

    /** Starts it, or aborts the test with the reason if there is none. */
    static PostgresServer start() throws IOException, InterruptedException {
        FoundServer found;
        try {
            found = FoundServer.postgres();
        } catch (UncheckedIOException none) {
            // Surefire counts a class that is aborted before its tests, but does not print why.
            System.out.println("skipped: " + none.getMessage());
            throw new TestAbortedException(none.getMessage());
        }
        System.out.println(found.origin());
        Path data = Files.createTempDirectory("holdfast-postgres");
        List<String> user = otherUser(data);
        Path initdb = found.path().resolveSibling("initdb");
        initialize(line(user, initdb, data, "-U", "postgres", "-A", "trust", "--no-sync"), data);
        int port = Ports.free();
        Path postgres = found.path().resolveSibling("postgres");
        Process server = run(line(user, postgres, data, "-p", "" + port, "-h", "127.0.0.1", "-k", "", "-F"), data);
        PostgresServer started = new PostgresServer(data, port, server);
        started.await();
        return started;
    }

    /** PostgreSQL refuses to run as root. */
    private static List<String> otherUser(Path data) throws IOException, InterruptedException {
        if (!System.getProperty("user.name").equals("root")) return List.of();
        new ProcessBuilder("chown", "nobody", data.toString())
                .inheritIO()
                .start()
                .waitFor();
        return List.of("setpriv", "--reuid=nobody", "--clear-groups");
    }

    private static List<String> line(List<String> user, Path program, Path data, String... options) {
        List<String> line = new ArrayList<>(user);
        line.addAll(List.of(program.toString(), "-D", data.toString()));
        line.addAll(List.of(options));
        return line;
    }
}
