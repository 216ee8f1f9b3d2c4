package dev.holdfast.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The answer of {@code find-server.sh}, which {@code ./demo} and Maven also run before they build. The first search may
 * download a package. If there is no server, an {@link UncheckedIOException} says how to install one.
 *
 * @param path the server's executable, or the {@code docker} or {@code podman} command
 * @param isEngine whether it is that command
 * @param origin one line that says what was taken
 */
public record FoundServer(Path path, boolean isEngine, String origin) {

    /** What an engine runs. */
    public static final String REDIS_IMAGE = "redis:8.6";

    private static final Map<String, FoundServer> FOUND = new ConcurrentHashMap<>();

    /** Finds a Redis executable or a container engine. */
    public static FoundServer redis() {
        return FOUND.computeIfAbsent("redis", FoundServer::search);
    }

    /** Finds a Redis executable, for servers that need this machine's files, network or clock. */
    public static FoundServer redisProgram() {
        return redis().isEngine() ? FOUND.computeIfAbsent("redis-program", FoundServer::search) : redis();
    }

    /** Finds PostgreSQL's {@code initdb}; {@code postgres} is beside it. */
    public static FoundServer postgres() {
        return FOUND.computeIfAbsent("postgres", FoundServer::search);
    }

    /** Finds the {@code promtool} of Prometheus. */
    public static FoundServer promtool() {
        return FOUND.computeIfAbsent("promtool", FoundServer::search);
    }

    private static FoundServer search(String what) {
        try (InputStream in = Objects.requireNonNull(FoundServer.class.getResourceAsStream("find-server.sh"))) {
            Path folder = ScratchFolder.create("search");
            Path script = Files.write(folder.resolve("find-server.sh"), in.readAllBytes());
            Path answered = folder.resolve("answer");
            Process search = new ProcessBuilder(
                            "sh", script.toString(), what, downloads(folder).toString())
                    .redirectOutput(answered.toFile())
                    .start();
            StringBuilder said = new StringBuilder();
            try (BufferedReader messages = search.errorReader(UTF_8)) {
                messages.lines().forEach(line -> {
                    // Announces a long wait or an installation, so it cannot wait for the end of the search.
                    if (line.startsWith("find-server: ")) System.err.println(line);
                    else said.append(line).append('\n');
                });
            }
            String[] answer = Files.readString(answered).strip().split(" ", 2);
            String origin = said.toString().strip();
            if (answer.length < 2) throw Trouble.of(origin);
            return new FoundServer(Path.of(answer[1]), answer[0].equals("engine"), origin);
        } catch (IOException e) {
            throw Trouble.of("cannot search for " + what + ": " + e.getMessage(), e);
        }
    }

    /** The build directory of the checkout that has the running program or the working directory. */
    private static Path downloads(Path otherwise) {
        String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator, 2);
        Path program = Path.of(classPath[0]).toAbsolutePath();
        Path here = Path.of("").toAbsolutePath();
        return Stream.of(program, here)
                .flatMap(start -> Stream.iterate(start, Objects::nonNull, Path::getParent))
                .filter(folder -> Files.exists(folder.resolve("tools/rig/pom.xml")))
                .map(top -> top.resolve("target/servers"))
                .findFirst()
                .orElse(otherwise);
    }
}
