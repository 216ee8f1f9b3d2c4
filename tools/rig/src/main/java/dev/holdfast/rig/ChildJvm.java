package dev.holdfast.rig;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A JVM that this one starts with its own class path. The two exchange lines over its standard streams, which either
 * {@code listen} or {@code await} reads. A line is any text, or a record as a message for a {@link ParentJvm} and from it.
 */
public final class ChildJvm implements AutoCloseable {

    /** Options for a JVM that lives for seconds: without the last compiler and without threads of a collector. */
    public static final List<String> SHORT_LIVED = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    private static final int QUIET_STEPS = 3;
    private static final long STEP_MILLIS = 15;

    private final ReentrantLock writing = new ReentrantLock();
    private final Process process;
    private final @Nullable Path log;
    private final BufferedReader output;
    private final BufferedWriter input;
    private final AtomicLong received = new AtomicLong();

    private ChildJvm(Process process, @Nullable Path log) {
        this.process = process;
        this.log = log;
        this.output = process.inputReader(StandardCharsets.UTF_8);
        this.input = process.outputWriter(StandardCharsets.UTF_8);
    }

    /**
     * Starts the JVM.
     *
     * @param log a file for its standard error, whose name without the ending is the name of the JVM in messages; null to
     *     have its standard error among the lines that it prints
     * @param options of the JVM
     * @param main its main class, which has to end when its standard input ends
     * @param arguments of the main class
     */
    public static ChildJvm start(@Nullable Path log, List<String> options, Class<?> main, String... arguments)
            throws IOException {
        return start(log, Map.of(), options, main, arguments);
    }

    /** As above, with additional environment variables. */
    public static ChildJvm start(
            @Nullable Path log,
            Map<String, String> environment,
            List<String> options,
            Class<?> main,
            String... arguments)
            throws IOException {
        return launch(List.of(), log, environment, command(options, main, arguments));
    }

    /**
     * Starts the JVM through another program, which has to pass on its standard streams. Signals go to that program.
     *
     * @param wrapper all that precedes {@code java} on the command line, such as {@code nsenter} and its options
     */
    public static ChildJvm startUnder(
            List<String> wrapper, Path log, List<String> options, Class<?> main, String... arguments)
            throws IOException {
        return launch(wrapper, log, Map.of(), command(options, main, arguments));
    }

    private static List<String> command(List<String> options, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    /**
     * Starts a JVM that runs something else than a class of this one's class path.
     *
     * @param log as above
     * @param command all that follows {@code java} on the command line
     */
    public static ChildJvm start(@Nullable Path log, List<String> command) throws IOException {
        return launch(List.of(), log, Map.of(), command);
    }

    private static ChildJvm launch(
            List<String> wrapper, @Nullable Path log, Map<String, String> environment, List<String> command)
            throws IOException {
        List<String> all = new ArrayList<>(wrapper);
        all.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        all.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(all);
        builder.environment().putAll(environment);
        if (log == null) builder.redirectErrorStream(true);
        else builder.redirectError(log.toFile());
        return new ChildJvm(builder.start(), log);
    }

    /**
     * Starts to read the lines that it prints, on a separate thread.
     *
     * @param listener receives the lines one after the other
     * @param ended runs when no more lines can arrive: the JVM has ended or is ending
     */
    public void listen(Consumer<String> listener, Runnable ended) {
        Thread thread = new Thread(() -> read(listener, ended), name());
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Starts to read its messages of this type, on a separate thread. Other lines are skipped: the JVM itself may print some.
     *
     * @param type a record, or a sealed interface of records
     */
    public <T> void listen(Class<T> type, Consumer<? super T> listener, Runnable ended) {
        listen(line -> Messages.read(type, line).ifPresent(listener), ended);
    }

    private void read(Consumer<String> listener, Runnable ended) {
        try (output) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                listener.accept(line);
                received.incrementAndGet();
            }
        } catch (IOException killed) {
            // Handled like the end of the output.
        } finally {
            ended.run();
        }
    }

    /**
     * Waits for a line that begins with this word, and returns the rest of that line. Other lines are skipped.
     *
     * @param patience after this time the JVM is killed
     */
    public String await(String word, Duration patience) throws IOException {
        return await(
                '\'' + word + '\'',
                line -> line.equals(word) || line.startsWith(word + ' ')
                        ? Optional.of(line.substring(word.length()).strip())
                        : Optional.empty(),
                patience);
    }

    /** Waits for a message of this type, in the same way. */
    public <T> T await(Class<T> type, Duration patience) throws IOException {
        return await("a " + type.getSimpleName(), line -> Messages.read(type, line), patience);
    }

    private <T> T await(String what, Function<String, Optional<T>> wanted, Duration patience) throws IOException {
        // A pipe cannot be read with a timeout; killing the JVM ends the read.
        Executor late = CompletableFuture.delayedExecutor(patience.toMillis(), TimeUnit.MILLISECONDS);
        String last = "nothing";
        CompletableFuture<Void> end = CompletableFuture.runAsync(this::kill, late);
        try {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                last = line;
                Optional<T> found = wanted.apply(line);
                if (found.isPresent()) return found.get();
            }
        } catch (IOException killed) {
            // Reported below.
        } finally {
            end.cancel(false);
        }
        process.onExit().join();
        throw new IOException(
                name() + " ended before it said " + what + "; it said " + last + ", with " + exitReport());
    }

    /** Sends a line. Safe for use by many threads. */
    public void send(String line) throws IOException {
        writing.lock();
        try {
            input.write(line);
            input.newLine();
            input.flush();
        } finally {
            writing.unlock();
        }
    }

    /** Sends a message. Safe for use by many threads. */
    public void send(Record message) throws IOException {
        send(Messages.line(message));
    }

    /** The number of the process. */
    public long pid() {
        return process.pid();
    }

    /** Whether the process is running, even if it is stopped. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /**
     * Stops the process by SIGSTOP. Returns when no line has arrived for a while, so that the listener has received all
     * earlier ones. (The pipe cannot be asked whether it is empty, because the reading thread blocks inside it.)
     */
    public void stop() throws IOException, InterruptedException {
        freeze();
        int quiet = 0;
        for (long before = received.get(); quiet < QUIET_STEPS; before = received.get()) {
            process.waitFor(STEP_MILLIS, TimeUnit.MILLISECONDS);
            quiet = before == received.get() ? quiet + 1 : 0;
        }
    }

    /** Stops the process by SIGSTOP. Earlier lines may still be unread when this returns. */
    public void freeze() throws IOException, InterruptedException {
        Signal.STOP.sendTo(process, name());
    }

    /** Continues the stopped process. */
    public void resume() throws IOException, InterruptedException {
        Signal.CONT.sendTo(process, name());
    }

    /** Asks the process to end, by SIGTERM. What it prints from now on is lost. */
    public void terminate() {
        process.destroy();
    }

    /** Kills the process by SIGKILL, so that it has no chance to clean up. */
    public void kill() {
        process.destroyForcibly();
    }

    /** Waits for the end of the process; false if it is still running after this time. */
    public boolean waitFor(long millis) throws InterruptedException {
        return process.waitFor(millis, TimeUnit.MILLISECONDS);
    }

    /** The exit code of the ended process. */
    public int exitCode() {
        return process.exitValue();
    }

    /** The exit code, with the last line of its log. */
    public String exitReport() {
        String code = "exit code " + process.exitValue();
        if (log == null) return code;
        try {
            List<String> lines = Files.readAllLines(log).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("\t"))
                    .toList();
            return code + (lines.isEmpty() ? "" : ": " + lines.get(lines.size() - 1));
        } catch (IOException unreadable) {
            return code;
        }
    }

    private String name() {
        return log == null ? "a JVM" : String.valueOf(log.getFileName()).replaceFirst("\\.[^.]*$", "");
    }

    /** Ends its standard input, and with it the JVM; kills it if that takes more than 5 s. */
    @Override
    public void close() {
        try {
            input.close();
            if (!process.waitFor(5, TimeUnit.SECONDS)) kill();
        } catch (IOException gone) {
            kill();
        } catch (InterruptedException interrupted) {
            kill();
            Thread.currentThread().interrupt();
        }
    }
}
