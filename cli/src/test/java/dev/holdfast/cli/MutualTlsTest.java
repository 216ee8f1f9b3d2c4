package dev.holdfast.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.testing.Authority;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.JedisClientConfig;

@Tag("long")
class MutualTlsTest {

    private static Path folder;
    private static Authority authority;
    private static RedisServer server;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path temporary) {
        folder = temporary;
        authority = new Authority(folder);
        port = Ports.free();
        server = RedisServer.start(authority.settings(port).toArray(String[]::new));
    }

    @BeforeEach
    void requireCertificates() {
        server.config("tls-auth-clients", "yes");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String uri() {
        return "rediss://localhost:" + port;
    }

    private static String pem(String alias) {
        return authority.certificates(alias).toString();
    }

    private static String key(String alias) {
        return authority.key(alias).toString();
    }

    private static JedisClientConfig settings(String uri, Map<String, String> environment) {
        return new ServerOptions().accepted(ServerUri.parse(uri), environment, new Properties());
    }

    private static void connect(String uri, JedisClientConfig config) {
        JedisTransport.connect(uri, config).close();
    }

    private static void connect(Map<String, String> environment) {
        connect(uri(), settings(uri(), environment));
    }

    private static void connectWithKey(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("other.key"), text);
        connect(Map.of("HOLDFAST_CACERT", pem("ca"), "HOLDFAST_CERT", pem("client"), "HOLDFAST_KEY", file.toString()));
    }

    @Test
    void theOptionsWorkBeforeAndAfterTheSubcommand() {
        assertThat(Output.of(
                        "--cacert",
                        pem("ca"),
                        "counter",
                        "add",
                        "runs",
                        "--redis",
                        uri(),
                        "--cert",
                        pem("client"),
                        "--key",
                        key("client")))
                .isEqualTo(new Output(0, "1" + System.lineSeparator()));
    }

    @Test
    void doctorNamesTheMissingCertificate() {
        assertThat(Output.of("doctor", "--redis", uri()).text()).contains("--cacert");
        assertThat(Output.of("doctor", "--redis", uri(), "--cacert", pem("ca")).text())
                .contains("requires a client certificate", "--cert")
                .doesNotContain("Redis is running", "rediss:");
        assertThat(Output.of("doctor", "--redis", "rediss://localhost:" + Ports.free())
                        .text())
                .contains("Redis is running")
                .doesNotContain("certificate");
    }

    private static String doctor(String uri) {
        return Output.of(
                        "doctor",
                        "--redis",
                        uri,
                        "--cacert",
                        pem("ca"),
                        "--cert",
                        pem("client"),
                        "--key",
                        key("client"))
                .text();
    }

    @Test
    void doctorNamesACertificateThatLacksTheHost() {
        String advice = "no subject alternative name (SAN) for this host";
        assertThat(doctor("rediss://127.0.0.1:" + port)).contains(advice).doesNotContain("Redis is running");
        assertThat(doctor(uri())).doesNotContain(advice);
        int other = Ports.free();
        // The client's certificate has no alternative names at all.
        try (RedisServer unnamed = RedisServer.start(authority.settings(other).toArray(String[]::new))) {
            unnamed.command("CONFIG", "SET", "tls-cert-file", pem("client"), "tls-key-file", key("client"));
            for (String host : List.of("localhost", "127.0.0.1"))
                assertThat(doctor("rediss://" + host + ":" + other)).contains(advice);
        }
    }

    @Test
    void theSentinelUriThatDoctorSuggestsKeepsTls() {
        int tlsPort = Ports.free();
        try (RedisServer sentinel = RedisServer.startSentinel(
                "tls-port " + tlsPort,
                "tls-cert-file " + pem("server"),
                "tls-key-file " + key("server"),
                "tls-ca-cert-file " + pem("ca"))) {
            assertThat(doctor("rediss://localhost:" + tlsPort)).contains("rediss-sentinel://localhost:" + tlsPort);
            assertThat(Output.of("doctor", "--redis", sentinel.uri()).text()).contains("redis-sentinel://");
        }
    }

    private static List<String> warningsOfConnect(JedisClientConfig config) {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("dev.holdfast.cli");
        AsyncLog.flush();
        logger.setFilter(entry -> warnings.add(new SimpleFormatter().formatMessage(entry)));
        try {
            connect(uri(), config);
            AsyncLog.flush();
            return warnings;
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void eachConnectReadsTheFilesAndKeepsTheLastGoodOnes(@TempDir Path mounted) throws IOException {
        // The server accepts none of these, as if they had expired.
        Authority expired = new Authority(mounted);
        Path ca = expired.certificates("ca");
        Path certificate = expired.certificates("client");
        Path key = expired.key("client");
        JedisClientConfig config = settings(
                uri(), Map.of("HOLDFAST_CACERT", "" + ca, "HOLDFAST_CERT", "" + certificate, "HOLDFAST_KEY", "" + key));
        String oldKey = Files.readString(key);
        assertThatThrownBy(() -> connect(uri(), config)).isInstanceOf(HoldfastException.class);
        Files.copy(authority.certificates("ca"), ca, REPLACE_EXISTING);
        assertThatThrownBy(() -> connect(uri(), config)).isInstanceOf(HoldfastException.class);
        Files.copy(authority.certificates("client"), certificate, REPLACE_EXISTING);
        Files.copy(authority.key("client"), key, REPLACE_EXISTING);
        connect(uri(), config);

        Files.writeString(key, oldKey);
        assertThat(warningsOfConnect(config))
                .singleElement()
                .asString()
                .contains("previous certificates", "client.key");
        assertThat(warningsOfConnect(config)).isEmpty();
        for (Path file : List.of(key, certificate, ca)) {
            Files.writeString(file, Files.readString(file).substring(0, 100));
            connect(uri(), config);
            Files.delete(file);
            connect(uri(), config);
        }
    }

    @Test
    @Timeout(value = 120, threadMode = SEPARATE_THREAD)
    void aPipeIsReadOnceWhileTheFileBesideItIsReadAgain(@TempDir Path mounted) throws Exception {
        Path pipe = mounted.resolve("key");
        assertThat(new ProcessBuilder("mkfifo", "" + pipe).start().waitFor()).isZero();
        Path certificate = Files.copy(authority.certificates("client"), mounted.resolve("client.pem"));
        Process writer = new ProcessBuilder("cp", key("client"), "" + pipe).start();
        try {
            JedisClientConfig config = settings(
                    uri(),
                    Map.of("HOLDFAST_CACERT", pem("ca"), "HOLDFAST_CERT", "" + certificate, "HOLDFAST_KEY", "" + pipe));
            assertThat(warningsOfConnect(config)).isEmpty();
            Files.writeString(certificate, "");
            assertThat(warningsOfConnect(config))
                    .singleElement()
                    .asString()
                    .contains("client.pem contains no PEM certificate");
        } finally {
            writer.destroy();
        }
    }

    @Test
    void otherCommandsNameItToo() throws Exception {
        try (Invocation run = Invocation.start(server, folder, "ls", "--redis", uri(), "--cacert", pem("ca"))) {
            assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(run.output()).contains("requires a client certificate");
        }
    }

    @Test
    void theHostNameIsCheckedUnlessTheUriSaysOtherwise() {
        Map<String, String> files =
                Map.of("HOLDFAST_CACERT", pem("ca"), "HOLDFAST_CERT", pem("client"), "HOLDFAST_KEY", key("client"));
        String byAddress = "rediss://127.0.0.1:" + port;
        assertThatThrownBy(() -> connect(byAddress, settings(byAddress, files)))
                .isInstanceOf(HoldfastException.class)
                .hasMessageContaining("127.0.0.1 found");
        String lenient = byAddress + "?verifyPeer=ca";
        connect(lenient, settings(lenient, files));
    }

    @Test
    void oneFileFromWindowsMayHaveTheKeyAndTheCertificate() throws IOException {
        String both = "Bag Attributes\n" + Files.readString(authority.key("client"))
                + Files.readString(authority.certificates("client"));
        Path file = Files.writeString(folder.resolve("both.pem"), "\ufeff" + both.replace("\n", "\r\n"));
        connect(Map.of("HOLDFAST_CACERT", pem("ca"), "HOLDFAST_CERT", file.toString()));
    }

    @Test
    void textBetweenPemBlocksNeedNotBeUtf8() throws IOException {
        String text = "friendlyName: Zürich\n" + Files.readString(authority.certificates("ca"));
        Path file = Files.writeString(folder.resolve("latin.pem"), text, ISO_8859_1);
        connect(Map.of(
                "HOLDFAST_CACERT", file.toString(), "HOLDFAST_CERT", pem("client"), "HOLDFAST_KEY", key("client")));
    }

    @Test
    void aPemFileInUtf16IsRefusedWithoutItsContent() throws IOException {
        String text = Files.readString(authority.key("client"));
        for (String encoding : List.of("UTF-16", "x-UTF-16LE-BOM", "UTF-16LE")) {
            Path file = Files.writeString(folder.resolve("wide.key"), text, Charset.forName(encoding));
            assertThatThrownBy(() -> connect(Map.of("HOLDFAST_CERT", pem("client"), "HOLDFAST_KEY", file.toString())))
                    .hasMessage(file + " is not UTF-8 text: save it as UTF-8, in PEM format");
        }
    }

    @Test
    void aTraditionalKeyWorks() throws IOException {
        byte[] pkcs8 = Base64.getMimeDecoder()
                .decode(Files.readString(authority.key("client")).replaceAll("-----.*-----", ""));
        // For P-256, the JDK puts 28 bytes before the SEC 1 key.
        String sec1 = Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(pkcs8, 28, pkcs8.length));
        connectWithKey("-----BEGIN EC PRIVATE KEY-----\n" + sec1 + "\n-----END EC PRIVATE KEY-----\n");
    }

    @Test
    void anUnusableFileIsNamedWithTheCause() {
        assertThatThrownBy(() -> connectWithKey(Files.readString(authority.key("server"))))
                .hasMessageContainingAll("other.key", "does not belong to the certificate");
        assertThatThrownBy(() -> connectWithKey("-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n"))
                .hasMessageContaining("is encrypted");
        assertThatThrownBy(() -> connect(Map.of("HOLDFAST_CERT", pem("client"))))
                .hasMessageContaining("contains no PEM private key");
        assertThatThrownBy(() -> connect(Map.of("HOLDFAST_CACERT", key("client"))))
                .hasMessageContaining("contains no PEM certificate");
        assertThat(Output.of(
                                "ls",
                                "--redis",
                                uri(),
                                "--cacert",
                                folder.resolve("missing").toString())
                        .exitCode())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void optionsNeedTlsButVariablesAreIgnoredWhereTheyDoNotApply() {
        assertThat(Output.of("ls", "--redis", server.uri(), "--cacert", pem("ca"))
                        .exitCode())
                .isEqualTo(ExitCode.USAGE);
        assertThat(Output.of("ls", "--redis", uri(), "--key", key("client")).exitCode())
                .isEqualTo(ExitCode.USAGE);
        connect(server.uri(), settings(server.uri(), Map.of("HOLDFAST_CERT", "missing")));
        server.config("tls-auth-clients", "no");
        connect(Map.of("HOLDFAST_CACERT", pem("ca"), "HOLDFAST_KEY", "a script's own variable"));
    }

    @Test
    void theKeyStoreOfTheJvmIsPresentedAndAnUnusableOneIsLeftOut() {
        connectWithKeyStore(authority.store(), authority.password());
        assertThatThrownBy(() -> connectWithKeyStore(authority.store(), "wrong"))
                .isInstanceOf(HoldfastException.class);
        server.config("tls-auth-clients", "no");
        connectWithKeyStore(authority.store(), "wrong");
    }

    @Test
    void aKeyStoreForAnotherServiceIsLeftOutWhereCertificatesAreOptional(@TempDir Path other) {
        Authority foreign = new Authority(other);
        assertThatThrownBy(() -> connectWithKeyStore(foreign.store(), foreign.password()))
                .isInstanceOf(HoldfastException.class);
        server.config("tls-auth-clients", "optional");
        connectWithKeyStore(foreign.store(), foreign.password());
    }

    private static void connectWithKeyStore(Path store, String password) {
        Properties jvm = new Properties();
        jvm.setProperty("javax.net.ssl.keyStore", store.toString());
        jvm.setProperty("javax.net.ssl.keyStorePassword", password);
        connect(uri(), new ServerOptions().accepted(ServerUri.parse(uri()), Map.of("HOLDFAST_CACERT", pem("ca")), jvm));
    }
}
