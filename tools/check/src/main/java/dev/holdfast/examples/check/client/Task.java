package dev.holdfast.examples.check.client;

import java.util.List;

/**
 * What a client is told on its standard input, since an address may contain a password.
 *
 * @param client its number, which no other client of the run has had
 * @param uris the address, or those of a quorum
 * @param common the same for all clients
 */
public record Task(int client, List<String> uris, Common common) {

    /** The locks of this library that all clients want. */
    public static final List<String> LOCKS = List.of("holdfast/a", "holdfast/b", "holdfast/c");

    /** The locks of the mild phase: as many plain locks as locks of this library. */
    public static final List<String> MILD_LOCKS = List.of("holdfast/a", "holdfast/b", "plain/a", "plain/b");

    /** The counter of this library to which all clients add. */
    public static final String COUNTER = "holdfast/hits";

    /** The client is connected, and waits for the beginning. */
    public record Ready(int client) {}

    /** A thread writes to what the locks protect, and waits until that is {@link Order.Written}. */
    public record Write(String who, String name, long token) {}

    /**
     * What all clients are told.
     *
     * @param directory for the histories
     * @param prefix of all names on the server
     * @param threads for each lock
     * @param twins what is broken on purpose, by the names of the subjects
     * @param mild whether this is the mild phase
     */
    public record Common(
            long seed,
            String directory,
            String prefix,
            long leaseMillis,
            int threads,
            List<String> twins,
            boolean mild) {}
}
