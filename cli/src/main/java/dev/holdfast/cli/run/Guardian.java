package dev.holdfast.cli.run;

import dev.holdfast.cli.text.Console;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A shell beside this process, which ends the command if this process is killed or stands still. It hears of the first by
 * the end of the pipe between them, and of the second because it is not told of another renewal. It also sends the signals
 * for which Java has no method. See {@code guardian.sh}.
 *
 * <p>Guarded by the lock of the {@link ProtectedCommand}.
 */
final class Guardian {

    private Process shell;
    private BufferedWriter requests;
    private @Nullable String watched;

    private Guardian(Process shell) {
        this.shell = shell;
        this.requests = shell.outputWriter(StandardCharsets.UTF_8);
    }

    static Guardian start() {
        try {
            return new Guardian(startShell());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start /bin/sh", e);
        }
    }

    private static Process startShell() throws IOException {
        // In a session of its own it survives a KILL or STOP to the process group, as a detached worker does.
        return new ProcessBuilder(inNewSession(List.of("/bin/sh", "-c", script(), "holdfast-guardian")))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** The words that start a command in a new session; the same words where there is no {@code setsid}. */
    static List<String> inNewSession(List<String> words) {
        return Stream.of("/usr/bin/setsid", "/bin/setsid")
                .filter(program -> Files.isExecutable(Path.of(program)))
                .findFirst()
                .map(program ->
                        Stream.concat(Stream.of(program), words.stream()).toList())
                .orElse(words);
    }

    private static String script() throws IOException {
        try (InputStream in = Objects.requireNonNull(Guardian.class.getResourceAsStream("guardian.sh"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .collect(Collectors.joining("\n"));
        }
    }

    /**
     * From now on the command's processes end when this one does.
     *
     * @param family as {@link ProcessFamily#description()}, and the command's pid once it is known
     */
    void watch(String family, Duration grace) {
        watched = "watch " + grace.toMillis() + " " + family;
        request(watched);
    }

    /**
     * Ends the command after this time, unless this method is called again.
     *
     * @param grace from TERM to KILL; zero if it got TERM already
     */
    void endAfter(Duration time, Duration grace) {
        request("until " + Math.max(1, time.toMillis()) + " " + grace.toMillis());
    }

    /** Sends a signal to processes, in this order. */
    void signal(String name, List<ProcessEntry> processes) {
        if (processes.isEmpty()) return;
        request("kill " + name + " "
                + processes.stream().map(each -> Long.toString(each.pid())).collect(Collectors.joining(" ")));
    }

    /** The command has ended: so does the guardian. */
    void dismiss() {
        try {
            write("done");
            shell.onExit().completeOnTimeout(shell, 1, TimeUnit.SECONDS).join();
        } catch (IOException e) {
            // It has ended already.
        }
    }

    private void request(String line) {
        try {
            write(line);
        } catch (IOException e) {
            replace(line);
        }
    }

    /** Somebody has killed the shell. The command must not run on without one. */
    private void replace(String line) {
        shell.destroyForcibly();
        try {
            shell = startShell();
            requests = shell.outputWriter(StandardCharsets.UTF_8);
            if (watched != null && !line.equals(watched)) write(watched);
            write(line);
        } catch (IOException e) {
            Console.message("cannot start /bin/sh: the command will not be terminated if holdfast is killed or stalls");
        }
    }

    private void write(String line) throws IOException {
        requests.write(line + "\n");
        requests.flush();
    }
}
