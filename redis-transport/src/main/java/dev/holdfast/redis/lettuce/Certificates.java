package dev.holdfast.redis.lettuce;

import io.lettuce.core.SslOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of TLS connections. The files are read at each connect, so they may be replaced at run time.
 *
 * @param trusted certificates of the trusted authorities; null for those of the JVM
 * @param own this client's certificate and its chain; null for none
 * @param key the private key of {@code own}; null if that is null
 */
record Certificates(
        @Nullable Path trusted,
        @Nullable Path own,
        @Nullable Path key) {

    static final Certificates OF_THE_JVM = new Certificates(null, null, null);

    Certificates withTrusted(Path pem) {
        return new Certificates(readable("trustedCertificates", pem), own, key);
    }

    Certificates withIdentity(Path certificates, Path key) {
        return new Certificates(trusted, readable("certificates", certificates), readable("key", key));
    }

    boolean isEmpty() {
        return trusted == null && own == null;
    }

    SslOptions options(Duration handshakeTimeout) {
        SslOptions.Builder options = SslOptions.builder().jdkSslProvider().handshakeTimeout(handshakeTimeout);
        if (trusted != null) options.trustManager(trusted.toFile());
        if (own != null && key != null) options.keyManager(own.toFile(), key.toFile(), new char[0]);
        return options.build();
    }

    private static Path readable(String parameter, Path file) {
        if (Files.isReadable(file)) return file;
        throw new IllegalArgumentException(parameter + " must be a file that can be read: " + file);
    }
}
