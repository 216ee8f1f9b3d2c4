package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** A directory of shell scripts, and the commands that a test starts in it. */
final class Scripts implements AutoCloseable {

    /** Shell code that waits for the file {@code go}. It also ends with the test, whose directory is then deleted. */
    static final String UNTIL_GO = "while [ -e alive ] && [ ! -e go ]; do sleep 0.05; done";

    private final RedisServer server;
    private final Path directory;
    private final List<Invocation> started = new ArrayList<>();

    Scripts(RedisServer server, Path directory) throws IOException {
        this.server = server;
        this.directory = Files.createDirectories(directory);
        touch("alive");
    }

    static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    String holdfast() {
        return Invocation.launcher(directory).toString();
    }

    void script(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    void touch(String name) throws IOException {
        Files.writeString(directory.resolve(name), "");
    }

    /** Starts a command as the leader of a new process group. */
    Invocation start(List<String> words) {
        List<String> line = new ArrayList<>(List.of("setsid"));
        line.addAll(words);
        Invocation invocation = Invocation.start(server, directory, line);
        started.add(invocation);
        return invocation;
    }

    /** Starts {@code holdfast run}. */
    Invocation run(String... arguments) {
        List<String> line = new ArrayList<>(List.of(holdfast(), "run"));
        line.addAll(List.of(arguments));
        return start(line);
    }

    /** The lines of a file, one character for each byte; none if there is no such file. */
    List<String> lines(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
    }

    /** Waits until a script has written its pid into this file. */
    long pid(String name) throws IOException {
        eventually(() -> !lines(name).isEmpty());
        return Long.parseLong(lines(name).get(0));
    }

    /** False for a zombie too: in a container nobody may reap an orphan. */
    static boolean runs(long pid) {
        try {
            return !Files.readString(Path.of("/proc/" + pid + "/stat")).contains(") Z ");
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        Files.delete(directory.resolve("alive"));
        started.forEach(Invocation::close);
    }
}
