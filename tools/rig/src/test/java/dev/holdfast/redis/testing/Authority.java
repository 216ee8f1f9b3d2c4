package dev.holdfast.redis.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A certificate authority for tests, in a folder, with a certificate for a server at {@code localhost} and one for a
 * client. They are created by {@code keytool}, as an operator would do.
 */
public final class Authority {

    private static final String PASSWORD = "changeit";

    private final Path folder;
    private final KeyStore keys;

    public Authority(Path folder) {
        this.folder = folder;
        keytool("ca", "-dname", "CN=Authority of tests", "-ext", "bc:c");
        // For localhost, but not for 127.0.0.1.
        keytool("server", "-dname", "CN=server", "-ext", "san=dns:localhost", "-signer", "ca");
        keytool("client", "-dname", "CN=client", "-signer", "ca");
        try (InputStream in = Files.newInputStream(store())) {
            keys = KeyStore.getInstance("PKCS12");
            keys.load(in, PASSWORD.toCharArray());
            for (String alias : List.of("ca", "server", "client")) write(alias);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The certificate chain of {@code ca}, {@code server} or {@code client}, in PEM. */
    public Path certificates(String alias) {
        return folder.resolve(alias + ".pem");
    }

    /** The private key of the first certificate. */
    public Path key(String alias) {
        return folder.resolve(alias + ".key");
    }

    /** The key store with key and certificates; its password is {@link #password()}. */
    public Path store() {
        return folder.resolve("all.p12");
    }

    public String password() {
        return PASSWORD;
    }

    /** Command line arguments for a server that also accepts TLS on this port, without client certificates. */
    public List<String> settings(int port) {
        return List.of(
                "--tls-port",
                Integer.toString(port),
                "--tls-cert-file",
                certificates("server").toString(),
                "--tls-key-file",
                key("server").toString(),
                "--tls-ca-cert-file",
                certificates("ca").toString(),
                "--tls-auth-clients",
                "no");
    }

    /** A trust manager factory that trusts only this authority. */
    public TrustManagerFactory trust() {
        try {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry("ca", keys.getCertificate("ca"));
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * The settings of a client.
     *
     * @param trusting whether it trusts this authority, and no other
     * @param known whether it has a certificate
     */
    public SSLContext context(boolean trusting, boolean known) {
        try {
            KeyManagerFactory own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            own.init(keys, PASSWORD.toCharArray());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(known ? own.getKeyManagers() : null, trusting ? trust().getTrustManagers() : null, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void write(String alias) throws IOException, GeneralSecurityException {
        StringBuilder chain = new StringBuilder();
        for (Certificate each : keys.getCertificateChain(alias)) chain.append(pem("CERTIFICATE", each.getEncoded()));
        Files.writeString(certificates(alias), chain);
        Key key = keys.getKey(alias, PASSWORD.toCharArray());
        Files.writeString(key(alias), pem("PRIVATE KEY", key.getEncoded()));
    }

    private static String pem(String what, byte[] bytes) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n";
    }

    private void keytool(String alias, String... more) {
        String tool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        List<String> line = new ArrayList<>(List.of(tool, "-genkeypair", "-alias", alias, "-keyalg", "EC"));
        line.addAll(List.of("-groupname", "secp256r1", "-validity", "2", "-storetype", "PKCS12"));
        line.addAll(List.of("-keystore", store().toString(), "-storepass", PASSWORD));
        line.addAll(Arrays.asList(more));
        Path output = folder.resolve("keytool");
        try {
            Process process = new ProcessBuilder(line)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            int code = process.onExit().orTimeout(60, TimeUnit.SECONDS).join().exitValue();
            if (code != 0) throw new IllegalStateException("keytool failed: " + Files.readString(output));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
