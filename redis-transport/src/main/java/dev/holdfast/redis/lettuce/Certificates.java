package dev.holdfast.redis.lettuce;

import io.lettuce.core.SslOptions;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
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
        return options.sslContext(this::load).build();
    }

    /** Netty decides what is valid: with Bouncy Castle on the class path, it reads more key formats. */
    private void load(SslContextBuilder context) {
        if (trusted != null) {
            PemFile authorities = PemFile.read(trusted);
            try {
                context.trustManager(authorities.open());
            } catch (IllegalArgumentException e) {
                throw authorities.invalidCertificate(e);
            }
        }
        if (own != null && key != null) {
            PemFile chain = PemFile.read(own);
            PemFile privateKey = PemFile.read(key);
            try {
                context.keyManager(chain.open(), privateKey.open());
            } catch (IllegalArgumentException e) {
                throw e.getCause() instanceof CertificateException
                        ? chain.invalidCertificate(e)
                        : privateKey.invalidKey(e);
            }
        }
    }

    private static Path readable(String parameter, Path file) {
        if (Files.isRegularFile(file) && Files.isReadable(file)) return file;
        throw new IllegalArgumentException(parameter + " must be a file that can be read: " + file);
    }
}
