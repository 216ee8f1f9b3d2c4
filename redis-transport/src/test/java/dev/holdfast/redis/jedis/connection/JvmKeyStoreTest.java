package dev.holdfast.redis.jedis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.testing.Authority;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.Ports;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;

/** An application's settings with {@code ssl(true)} and no socket factory. */
@Tag("long")
@Timeout(120)
class JvmKeyStoreTest {

    @TempDir
    static Path folder;

    private static Authority authority;
    private static RedisServer server;
    private static int port;

    private final Properties properties = (Properties) System.getProperties().clone();
    private SSLContext defaultContext;

    @BeforeAll
    static void startServer() {
        assumeTrue(
                System.getProperty("holdfast.redis.server", "usual").equals("usual"), "needs a local server with TLS");
        authority = new Authority(folder);
        port = Ports.free();
        server = RedisServer.start(authority.settings(port).toArray(String[]::new));
    }

    @AfterAll
    static void stopServer() {
        if (server != null) server.close();
    }

    @BeforeEach
    void setStores() throws GeneralSecurityException {
        defaultContext = SSLContext.getDefault();
        for (String store : new String[] {"javax.net.ssl.keyStore", "javax.net.ssl.trustStore"}) {
            System.setProperty(store, authority.store().toString());
            System.setProperty(store + "Password", authority.password());
        }
    }

    @AfterEach
    void restoreSettings() {
        System.setProperties(properties);
        SSLContext.setDefault(defaultContext);
        server.config("tls-auth-clients", "no");
    }

    @Test
    void theKeyStoreIsPresented() {
        server.config("tls-auth-clients", "yes");
        connect();

        System.clearProperty("javax.net.ssl.keyStore");
        assertThatThrownBy(JvmKeyStoreTest::connect).isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void whatTheDefaultContextTrustsIsNotTrusted() {
        System.clearProperty("javax.net.ssl.trustStore");
        System.clearProperty("javax.net.ssl.trustStorePassword");
        SSLContext.setDefault(authority.context(true, true));

        assertThatThrownBy(JvmKeyStoreTest::connect).hasMessageContaining("certification path");
    }

    @Test
    void anUnreadableKeyStoreIsOmittedWithOneWarning() {
        System.setProperty("javax.net.ssl.keyStorePassword", "mistyped");
        try (Logs logs = Logs.of("dev.holdfast.redis")) {
            connect();
            connect();

            assertThat(logs.warnings())
                    .filteredOn(line -> line.contains("Cannot read the key store " + authority.store()))
                    .singleElement()
                    .asString()
                    .doesNotContain("mistyped");
        }
    }

    @SuppressWarnings("deprecation") // as applications and Spring Data Redis set it
    private static void connect() {
        JedisTransport.connect(
                        "redis://localhost:" + port,
                        DefaultJedisClientConfig.builder().ssl(true).build())
                .close();
    }
}
