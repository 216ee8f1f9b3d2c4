package dev.holdfast.rig;

import java.util.List;

/** What one server runs in: a process, or a container. */
public interface Machine extends AutoCloseable {

    /**
     * Starts a server on this port of 127.0.0.1. Does not wait until it replies. May be repeated with another port if
     * the server has ended.
     *
     * @param settings as on its command line
     */
    void run(int port, List<String> settings);

    /**
     * Starts a Sentinel in the same way.
     *
     * @param settings lines of its configuration file, which it rewrites
     */
    void runSentinel(int port, List<String> settings);

    /** Whether the server has not ended. */
    boolean isAlive();

    /** Freezes the server: connections stay open and get no replies. */
    void freeze();

    /** Resumes the frozen server. */
    void thaw();

    /** Kills the server with SIGKILL, and waits until it has ended. */
    void kill();

    /** Restarts the killed server at the same address, with the files that it was told to write. */
    void restart();

    /** The last that the server has printed. */
    String lastWords();

    /** Ends the server for good. */
    @Override
    void close();
}
