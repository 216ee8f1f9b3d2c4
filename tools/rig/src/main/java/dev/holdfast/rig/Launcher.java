package dev.holdfast.rig;

/**
 * Starts a server or a Sentinel.
 *
 * @param <S> the server
 */
@FunctionalInterface
public interface Launcher<S extends LocalRedis> {

    /** Starts one, and returns when it replies. */
    S start(String... settings);
}
