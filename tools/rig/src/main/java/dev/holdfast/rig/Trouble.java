package dev.holdfast.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Makes the exceptions of this package. */
final class Trouble {

    private Trouble() {}

    static UncheckedIOException of(String message) {
        return new UncheckedIOException(message, new IOException(message));
    }

    static UncheckedIOException of(String message, @Nullable Throwable cause) {
        return new UncheckedIOException(message, new IOException(message, cause));
    }
}
