package dev.holdfast.redis.jedis.connection;

import dev.holdfast.lock.internal.AsyncLog;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import redis.clients.jedis.SslOptions;

/**
 * The file that {@code javax.net.ssl.keyStore} names. Jedis presents its certificate through the JVM's default {@code SSLContext}.
 * Holdfast does not use that context, because the application may have replaced it with one that trusts every server.
 */
final class JvmKeyStore {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private JvmKeyStore() {}

    /** Builds the options with the key store if it is readable. Otherwise a server that requires no certificate still works. */
    static SslOptions addTo(Supplier<SslOptions.Builder> options) {
        File file = new File(System.getProperty("javax.net.ssl.keyStore", ""));
        if (!file.isFile()) return options.get().build();
        String password = System.getProperty("javax.net.ssl.keyStorePassword", "");
        try {
            SslOptions withKeys = options.get()
                    .keyStoreType(System.getProperty("javax.net.ssl.keyStoreType", KeyStore.getDefaultType()))
                    .keystore(file, password.isEmpty() ? null : password.toCharArray())
                    .build();
            // Reads the file now. Jedis would fail the connection.
            withKeys.createSslContext();
            return withKeys;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            if (!WARNED.getAndSet(true))
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Cannot read the key store {0} (javax.net.ssl.keyStore), so Holdfast presents no client certificate: {1}",
                        file,
                        e.toString());
            return options.get().build();
        }
    }
}
