package dev.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.HoldfastException;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.testing.Authority;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
        Path file = Files.writeString(folder.resolve("both.pem"), both.replace("\n", "\r\n"), UTF_16);
        connect(Map.of("HOLDFAST_CACERT", pem("ca"), "HOLDFAST_CERT", file.toString()));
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
