package dev.holdfast.examples.common;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.ScratchFolder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.UnaryOperator;

/**
 * What a run has opened: clients, servers, JVMs, and a folder for its files. Everything is closed at the end, the last one
 * first; also when the demo is ended by Ctrl-C. What is added after the end is closed at once.
 */
public final class Workshop implements AutoCloseable {

    /** Opens what a run needs. */
    public interface Opening<T> {
        T open(Workshop workshop) throws DemoException, IOException, SQLException, InterruptedException;
    }

    private static volatile boolean exiting;

    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
    private final Path folder = ScratchFolder.create("demo");
    private volatile Runnable lastWords = () -> {};
    private volatile boolean over;

    public Workshop() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::exit, "clear-away"));
    }

    /** Whether the JVM is exiting. Ctrl-C also ends the servers and workers, so failures from then on are not worth a report. */
    public static boolean isExiting() {
        return exiting;
    }

    /** Runs this if the JVM exits, before anything is closed. */
    public void onCtrlC(Runnable action) {
        lastWords = action;
    }

    private void exit() {
        exiting = true;
        // For the stack traces of other threads, and for the library's warnings about the server that has ended.
        System.setErr(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        try {
            lastWords.run();
        } finally {
            close();
        }
    }

    /**
     * Opens what a run needs. If that fails, nothing stays open.
     *
     * @param what completes the message "cannot set up ..."
     */
    public static <T> T open(String what, Opening<T> opening) throws DemoException, InterruptedException {
        Workshop workshop = new Workshop();
        try {
            return opening.open(workshop);
        } catch (IOException | UncheckedIOException | SQLException failure) {
            workshop.close();
            throw new DemoException("cannot set up " + what + ": " + failure.getMessage(), failure);
        } catch (DemoException | InterruptedException | RuntimeException failure) {
            workshop.close();
            throw failure;
        }
    }

    /** A folder of its own, which is deleted when this JVM ends. */
    public Path folder() {
        return folder;
    }

    /**
     * Connects a client.
     *
     * @param settings adds what the client needs beside the address
     */
    public Holdfast connect(String uri, UnaryOperator<Holdfast.Builder> settings) throws DemoException {
        try {
            Holdfast client = settings.apply(Holdfast.builder(uri)).connect();
            add(() -> {
                // After Ctrl-C, it would wait for the replies of a server that has ended.
                if (!exiting) client.close();
            });
            return client;
        } catch (HoldfastException failure) {
            throw new DemoException("cannot use Redis at " + hidden(uri) + ": " + failure.getMessage(), failure);
        } catch (IllegalArgumentException noAddress) {
            throw new DemoException("cannot use Redis: " + noAddress.getMessage(), noAddress);
        }
    }

    /** The address without users and passwords. */
    public static String hidden(String uri) {
        return ServerUri.parse(uri).withoutLogins();
    }

    /**
     * Starts a small JVM, which is killed at the end. Its standard error goes to a file.
     *
     * @param options of the JVM
     */
    public ChildJvm start(String name, Class<?> main, String... options) throws IOException {
        List<String> all = new ArrayList<>(ChildJvm.SHORT_LIVED);
        all.add("-Xmx96m");
        all.addAll(List.of(options));
        ChildJvm jvm = ChildJvm.start(folder.resolve(name + ".log"), all, main);
        add(jvm::kill);
        return jvm;
    }

    /** Adds something that is closed before everything that was added earlier, and returns it. */
    public <T extends AutoCloseable> T add(T resource) {
        opened.push(resource);
        if (over) close();
        return resource;
    }

    @Override
    public void close() {
        over = true;
        for (AutoCloseable last = opened.poll(); last != null; last = opened.poll()) {
            try {
                last.close();
            } catch (Exception failure) {
                // All others still have to be closed, and the user can do nothing about this failure.
            }
        }
    }
}
