package dev.holdfast.counter.internal;

import dev.holdfast.lock.internal.AskedAt;
import dev.holdfast.lock.spi.TimeSource;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A store's reply, and when the request was sent that it answers. A lease counts from then, so for a request that is
 * repeated the time of the last attempt matters.
 */
public record Timed<T>(T reply, AskedAt sent) {

    /** {@return the same request, whose reply has the time at which it was sent} */
    public static <T> Supplier<CompletionStage<Timed<T>>> request(
            TimeSource time, Supplier<CompletionStage<T>> request) {
        return () -> {
            AskedAt sent = AskedAt.now(time);
            return request.get().thenApply(reply -> new Timed<>(reply, sent));
        };
    }
}
