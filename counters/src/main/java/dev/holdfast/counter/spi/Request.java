package dev.holdfast.counter.spi;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One request on one counter.
 *
 * @param expiry the expiry to set if this request writes the counter, counted from then; zero leaves its expiry
 *     unchanged; a negative one is set, without its sign, only if the counter has none
 * @param ticket present if the request must be repeatable
 */
public record Request(
        String name,
        Operation operation,
        Duration expiry,
        @Nullable Ticket ticket) {}
