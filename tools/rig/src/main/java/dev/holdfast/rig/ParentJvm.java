package dev.holdfast.rig;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.ReentrantLock;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The JVM that started this one as a {@link ChildJvm}, at the other end of the standard streams. */
public final class ParentJvm {

    private final ReentrantLock lock = new ReentrantLock();
    private final PrintStream out;
    private final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

    private ParentJvm(PrintStream out) {
        this.out = out;
    }

    /** Takes the standard streams for messages. What else is printed goes to the standard error, without log lines. */
    public static ParentJvm connect() {
        ParentJvm parent = new ParentJvm(System.out);
        System.setOut(System.err);
        Logger.getLogger("").setLevel(Level.OFF);
        return parent;
    }

    /**
     * Waits for its next message. If it has ended, this JVM ends as well, without an orderly shutdown. For one thread.
     *
     * @param type a record, or a sealed interface of records
     * @throws IllegalArgumentException if it is another message
     */
    public <T> T next(Class<T> type) throws IOException {
        String line = in.readLine();
        if (line == null) {
            Runtime.getRuntime().halt(0);
            throw new EOFException();
        }
        return Messages.read(type, line)
                .orElseThrow(() -> new IllegalArgumentException("no " + type.getSimpleName() + ": " + line));
    }

    /** Sends a message, which has left this process when this returns. Safe for use by many threads. */
    public void send(Record message) {
        byte[] line = (Messages.line(message) + '\n').getBytes(StandardCharsets.UTF_8);
        lock.lock();
        try {
            out.write(line, 0, line.length);
            out.flush();
        } finally {
            lock.unlock();
        }
    }
}
