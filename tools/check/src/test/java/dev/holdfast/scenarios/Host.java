package dev.holdfast.scenarios;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A network namespace, and so a TCP stack, behind the {@link Router}. Its processes end with the {@link Sandbox}.
 *
 * @param pid of a process that keeps the namespace alive
 */
record Host(String address, long pid) {

    /** The prefix of a command that runs on this host. */
    List<String> entry() {
        return List.of("nsenter", "--target", Long.toString(pid), "--net");
    }

    void execute(String script) {
        Sandbox.execute(command("sh", "-ec", script));
    }

    /** Starts a program in this folder, which gets its output as the file {@code log}. */
    void start(Path folder, String... program) throws IOException {
        new ProcessBuilder(command(program))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private List<String> command(String... words) {
        return Stream.concat(entry().stream(), Stream.of(words)).toList();
    }
}
