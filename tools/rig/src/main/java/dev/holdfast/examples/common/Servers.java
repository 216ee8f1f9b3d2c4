package dev.holdfast.examples.common;

import dev.holdfast.rig.Launcher;
import dev.holdfast.rig.LocalRedis;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The Redis servers of a run, one of which may be made to fail. Whatever is started for it listens on 127.0.0.1 only, and ends
 * with the demo, also when that is killed.
 */
public interface Servers extends AutoCloseable {

    /** The kind of servers, for the first lines of the report and for the page. */
    String name();

    /** The address for clients; several for a quorum. */
    List<String> uris();

    /** The first address. */
    default String uri() {
        return uris().get(0);
    }

    /** Whether they were started for the run. */
    default boolean isOwn() {
        return true;
    }

    /** One line for each server; empty if there is no more to say. */
    default List<String> layout() {
        return List.of();
    }

    /** Whether both locks are on the same primary. */
    default boolean isShared(String lock, String other) {
        return true;
    }

    /** The primary of this lock. Of a quorum any member, by the choice. */
    LocalRedis primaryOf(String lock, int choice);

    /**
     * Makes a server fail.
     *
     * @param killed with SIGKILL, or else stopped
     * @return the one that has taken over; empty if there is none to do so
     */
    Optional<LocalRedis> fail(LocalRedis server, boolean killed);

    /** Starts the killed server again, or lets the stopped one go on; returns when all servers know it. */
    void recover(LocalRedis server, boolean killed);

    /** Stops the servers that were started here. */
    @Override
    void close();

    /**
     * Servers that know nothing of each other.
     *
     * @param started those that were started here
     */
    record Independent(String name, List<String> uris, List<LocalRedis> started) implements Servers {

        @Override
        public boolean isOwn() {
            return !started.isEmpty();
        }

        @Override
        public LocalRedis primaryOf(String lock, int choice) {
            return started.get(choice % started.size());
        }

        @Override
        public Optional<LocalRedis> fail(LocalRedis server, boolean killed) {
            if (killed) server.kill();
            else server.freeze();
            return Optional.empty();
        }

        @Override
        public void recover(LocalRedis server, boolean killed) {
            if (killed) server.restart();
            else server.thaw();
        }

        @Override
        public void close() {
            started.forEach(LocalRedis::close);
        }
    }

    /** Servers that were running before the demo, and keep running. */
    static Servers given(String... uris) {
        return new Independent("Redis", List.of(uris), List.of());
    }

    /** Starts a server for the run. */
    static Servers start() {
        try {
            return start("local redis-server", 1, LocalRedis::start);
        } catch (UncheckedIOException failure) {
            String hint = "; use --redis to connect to a running server";
            throw new UncheckedIOException(failure.getMessage() + hint, failure.getCause());
        }
    }

    /** Starts so many independent servers. */
    static Servers start(String name, int size, Launcher<LocalRedis> launcher) {
        List<LocalRedis> started =
                Stream.generate(() -> launcher.start()).limit(size).toList();
        return new Independent(name, started.stream().map(LocalRedis::uri).toList(), started);
    }
}
