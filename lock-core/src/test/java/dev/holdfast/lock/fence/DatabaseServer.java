package dev.holdfast.lock.fence;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A database server that the system has installed, with a new directory of data, on 127.0.0.1 and a free port. */
abstract class DatabaseServer implements AutoCloseable {

    private final Path data;
    private final String url;
    private final Process server;

    /** @param url where it answers */
    DatabaseServer(Path data, String url, Process server) {
        this.data = data;
        this.url = url;
        this.server = server;
    }

    /** Waits until it accepts a connection. If it exits or takes over two minutes, closes it and throws the driver's last error. */
    final void await() throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                connect().close();
                return;
            } catch (SQLException e) {
                if (server.waitFor(20, TimeUnit.MILLISECONDS)
                        || System.nanoTime() - start > TimeUnit.MINUTES.toNanos(2)) {
                    close();
                    throw new IOException("cannot connect to " + url, e);
                }
            }
        }
    }

    final Connection connect() throws SQLException {
        return DriverManager.getConnection(url);
    }

    /** Runs the program that creates the data directory, and fails with its output. */
    static void initialize(List<String> line, Path directory) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(line)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = process.waitFor();
        if (code != 0) throw new IOException(String.join(" ", line) + " failed with " + code + ":\n" + output);
    }

    static Process run(List<String> line, Path directory) throws IOException {
        return new ProcessBuilder(line)
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** The first of these directories, or of those on the PATH, that has the program. */
    static Optional<Path> find(String program, List<Path> more) {
        List<Path> places = new ArrayList<>(
                Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .map(Path::of)
                        .toList());
        places.addAll(more);
        return places.stream()
                .filter(place -> Files.isExecutable(place.resolve(program)))
                .findFirst();
    }

    @Override
    public final void close() throws IOException {
        server.destroy();
        server.onExit().join();
        try (Stream<Path> files = Files.walk(data)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        }
    }
}
