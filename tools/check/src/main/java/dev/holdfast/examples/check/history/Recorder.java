package dev.holdfast.examples.check.history;

import dev.holdfast.lock.spi.TimeSource;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Writes a history. A line is with the system when its method returns, so it outlives a killed process. */
public final class Recorder implements AutoCloseable {

    private final ReentrantLock lock = new ReentrantLock();
    private final OutputStream out;
    private volatile @Nullable Long origin;

    public Recorder(Path file) throws IOException {
        this.out = new FileOutputStream(file.toFile());
    }

    /**
     * Lines before this have the time 0.
     *
     * @param begun the beginning of the run, in nanoseconds of the clock that all processes of a machine share
     */
    public void begin(long begun) {
        origin = begun;
    }

    /** The time for a line that is written later. */
    public long now() {
        Long begun = origin;
        return begun == null ? 0 : (TimeSource.system().nanos() - begun) / 1_000;
    }

    public void add(String who, What what, String name, long number, String text) {
        add(new Event(now(), who, what, name, number, text));
    }

    public void add(String who, What what, String name, long number) {
        add(who, what, name, number, "");
    }

    /**
     * Adds a line about something earlier.
     *
     * @param at a time from {@link #now()}
     */
    public void add(long at, String who, What what, String name, long number) {
        add(new Event(at, who, what, name, number, ""));
    }

    private void add(Event event) {
        byte[] line = (event.line() + '\n').getBytes(StandardCharsets.UTF_8);
        lock.lock();
        try {
            out.write(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
