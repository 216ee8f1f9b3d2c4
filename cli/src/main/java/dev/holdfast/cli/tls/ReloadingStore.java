package dev.holdfast.cli.tls;

import dev.holdfast.lock.internal.AsyncLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicBoolean;
import redis.clients.jedis.SslOptions;

/**
 * A serialized key store or trust store that is rebuilt for each connection, so that a long run follows a certificate renewal.
 * While its files are unusable, as in the middle of a renewal, the last good store is used. Thread-safe.
 */
final class ReloadingStore implements SslOptions.Resource {

    /** Builds the store from its files. Throws {@link IllegalArgumentException} if one is unusable. */
    interface Loader {
        byte[] load() throws GeneralSecurityException, IOException;
    }

    private final Loader loader;
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile byte[] lastGood;

    ReloadingStore(byte[] first, Loader loader) {
        this.lastGood = first;
        this.loader = loader;
    }

    @Override
    public InputStream get() {
        try {
            lastGood = loader.load();
            warned.set(false);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            if (!warned.getAndSet(true))
                AsyncLog.of("dev.holdfast.cli")
                        .log(Level.WARNING, "connecting with the previous certificates: {0}", e.getMessage());
        }
        return new ByteArrayInputStream(lastGood);
    }
}
