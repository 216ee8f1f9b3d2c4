package dev.holdfast.redis.lettuce;

import dev.holdfast.redis.connection.ServerUri;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslVerifyMode;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Addresses in the form of Lettuce. No message contains a password. */
final class RedisUris {

    /** Addresses of the local host. */
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127\\.[\\d.]+|\\[?(::1|0:0:0:0:0:0:0:1)]?");

    private RedisUris() {}

    /**
     * Returns one URI for each host, but a single one for all Sentinels.
     *
     * @throws IllegalArgumentException if the text is no address
     */
    static List<RedisURI> read(String text) {
        ServerUri given = ServerUri.parse(text);
        RedisURI common = new RedisURI();
        common.setSsl(given.tls());
        common.setStartTls(given.startTls());
        common.setVerifyPeer(SslVerifyMode.valueOf(given.verification().name()));
        common.setTimeout(given.timeout());
        common.setDatabase(given.database());
        if (given.clientName() != null) common.setClientName(given.clientName());
        if (given.libraryName() != null) common.setLibraryName(given.libraryName());
        if (given.libraryVersion() != null) common.setLibraryVersion(given.libraryVersion());
        logIn(common, given.login());
        if (given.socket() != null) {
            common.setSocket(given.socket());
            return List.of(common);
        }
        List<RedisURI> servers = given.hosts().stream()
                .map(host -> RedisURI.builder(common)
                        .withHost(host.host())
                        .withPort(host.port())
                        .build())
                .toList();
        if (given.primary() == null) return servers;
        common.setSentinelMasterId(given.primary());
        for (RedisURI sentinel : servers) {
            logIn(sentinel, given.sentinelLogin());
            sentinel.setDatabase(0);
        }
        common.getSentinels().addAll(servers);
        return List.of(common);
    }

    private static void logIn(RedisURI uri, ServerUri.Login login) {
        String password = login.password();
        UriCredentials.set(uri, login.user(), password == null ? null : password.toCharArray());
    }

    /**
     * Returns a copy with another timeout, which Lettuce applies to handshakes. A URI of Sentinels is returned as
     * it is: a copy would lack them, and {@link LettuceConnector} sets the timeout for each server.
     */
    static RedisURI withHandshakeTimeout(RedisURI uri, Duration timeout) {
        return SentinelConnector.namesSentinels(uri)
                ? uri
                : RedisURI.builder(uri).withTimeout(timeout).build();
    }

    /** Host and port, for messages. */
    static String describe(RedisURI uri) {
        if (!uri.getSentinels().isEmpty()) return "the primary " + uri.getSentinelMasterId() + " of the Sentinels";
        if (uri.getSocket() != null) return uri.getSocket();
        String host = uri.getHost().indexOf(':') < 0 ? uri.getHost() : "[" + uri.getHost() + "]";
        return host + ":" + uri.getPort() + (uri.isSsl() ? " by TLS" : "");
    }

    /** Whether the password travels unencrypted to another host. */
    static boolean exposesPassword(RedisURI uri) {
        List<RedisURI> all =
                Stream.concat(Stream.of(uri), uri.getSentinels().stream()).toList();
        return all.stream().anyMatch(UriCredentials::hasPassword)
                && all.stream()
                        .anyMatch(each -> each.getHost() != null
                                && !uri.isSsl()
                                && !LOOPBACK.matcher(each.getHost()).matches());
    }
}
