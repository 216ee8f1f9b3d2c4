package dev.holdfast.cli.tls;

import dev.holdfast.cli.text.Console;
import dev.holdfast.redis.connection.ServerUri.Verification;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.SslVerifyMode;

/**
 * Which certificates the command trusts, and which one it presents.
 *
 * @param authorities a PEM file; null for the JVM's trust store
 * @param certificate a PEM file; null for the JVM's key store, if it has one
 * @param key a PEM file; null if the key is in the certificate's file
 */
public record TlsSettings(
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key) {

    /** Jedis takes only serialized stores. These stay in memory, and JKS spends no time on key derivation. */
    private static final String STORE_TYPE = "JKS";

    private static final String STORE_PASSWORD = "holdfast";

    private static final String KEY_STORE = "javax.net.ssl.keyStore";

    /**
     * Reads the files. The result reads the PEM files again for each connection.
     *
     * @param jvm the system properties
     * @throws IllegalArgumentException if a file is unusable, with a message for the user
     */
    public SslOptions load(Verification verification, Properties jvm) {
        SslOptions.Builder options = SslOptions.builder()
                .sslVerifyMode(
                        switch (verification) {
                            case FULL -> SslVerifyMode.FULL;
                            case CA -> SslVerifyMode.CA;
                            case NONE -> SslVerifyMode.INSECURE;
                        });
        try {
            if (authorities != null) trust(options, authorities);
            if (certificate != null) present(options, certificate);
            else presentFromJvm(options, jvm);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("cannot use the certificates: " + e.getMessage(), e);
        }
        return options.build();
    }

    /** {@return whether a client certificate is configured} */
    public boolean hasCertificate(Properties jvm) {
        return certificate != null || !jvm.getProperty(KEY_STORE, "").isEmpty();
    }

    private static void trust(SslOptions.Builder options, Path file) throws GeneralSecurityException, IOException {
        PemFile pem = new PemFile(file);
        ReloadingStore store = new ReloadingStore(trustStore(pem), () -> trustStore(pem.reread()));
        options.trustStoreType(STORE_TYPE).truststore(store, STORE_PASSWORD.toCharArray());
    }

    private static byte[] trustStore(PemFile pem) throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        for (Certificate each : pem.certificates()) store.setCertificateEntry("ca" + store.size(), each);
        return serialized(store);
    }

    private void present(SslOptions.Builder options, Path file) throws GeneralSecurityException, IOException {
        PemFile pem = new PemFile(file);
        PemFile keyFile = key == null || key.equals(file) ? pem : new PemFile(key);
        ReloadingStore store =
                new ReloadingStore(keyStore(pem, keyFile), () -> keyStore(pem.reread(), keyFile.reread()));
        options.keyStoreType(STORE_TYPE).keystore(store, STORE_PASSWORD.toCharArray());
    }

    private static byte[] keyStore(PemFile pem, PemFile keyFile) throws GeneralSecurityException, IOException {
        List<Certificate> chain = pem.certificates();
        KeyStore store = emptyStore();
        store.setKeyEntry(
                "client",
                keyFile.key(chain.get(0).getPublicKey()),
                STORE_PASSWORD.toCharArray(),
                chain.toArray(Certificate[]::new));
        return serialized(store);
    }

    /** An unusable key store is no error, since the server may want no certificate. */
    private static void presentFromJvm(SslOptions.Builder options, Properties jvm) {
        String file = jvm.getProperty(KEY_STORE, "");
        if (file.isEmpty()) return;
        String type = jvm.getProperty("javax.net.ssl.keyStoreType", KeyStore.getDefaultType());
        char[] password = jvm.getProperty("javax.net.ssl.keyStorePassword", "").toCharArray();
        try {
            byte[] bytes = Files.readAllBytes(Path.of(file));
            KeyStore store = KeyStore.getInstance(type);
            store.load(new ByteArrayInputStream(bytes), password);
            KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm())
                    .init(store, password);
            options.keyStoreType(type).keystore(() -> new ByteArrayInputStream(bytes), password);
        } catch (GeneralSecurityException | IOException e) {
            Console.message(
                    "connecting without a client certificate, because the key store " + file + " is unusable: " + e);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(STORE_TYPE);
        store.load(null, null);
        return store;
    }

    private static byte[] serialized(KeyStore store) throws GeneralSecurityException, IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.store(bytes, STORE_PASSWORD.toCharArray());
        return bytes.toByteArray();
    }
}
