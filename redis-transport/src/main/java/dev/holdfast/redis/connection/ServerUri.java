package dev.holdfast.redis.connection;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of a server, of cluster nodes or of Sentinels, in the forms that Lettuce, Redisson, Spring Boot and {@code
 * redis-cli} accept. {@link java.net.URI} does not do: it accepts no host with an underscore and no password with a
 * {@code ^}.
 *
 * <p>A form that these clients interpret differently, or that none of them accepts, is refused with a reason. No message
 * repeats the address, as it may contain a password.
 */
public final class ServerUri {

    private static final Pattern PARTS = Pattern.compile("([\\w+.-]+)://([^/?#]*)([^?#]*)(?:\\?([^#]*))?(?:#(.*))?");

    /** Without a port it may as well be a password that was passed in the wrong place, and be told to a name server. */
    private static final Pattern WITHOUT_SCHEME = Pattern.compile("(localhost|[^/?#]*:\\d{1,5})([/?#].*)?");

    /** A host name, an IPv4 address, or an IPv6 address in brackets; then an optional port. */
    private static final Pattern HOST = Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:.]+(?:%[\\w.%-]+)?])(?::(\\d{0,5}))?");

    /** Up to the end: a password with an unescaped {@code &} or {@code ;} may go on in what looks like a parameter. */
    private static final Pattern SENTINEL_LOGIN = Pattern.compile("(?i)([?&;]sentinel(?:User|Password)=).*");

    private static final Pattern TIMEOUT = Pattern.compile("(\\d{1,9})(d|h|m|s|ms|us|ns)?");

    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "d", ChronoUnit.DAYS,
            "h", ChronoUnit.HOURS,
            "m", ChronoUnit.MINUTES,
            "s", ChronoUnit.SECONDS,
            "ms", ChronoUnit.MILLIS,
            "us", ChronoUnit.MICROS,
            "ns", ChronoUnit.NANOS);

    private static final String SCHEMES =
            "it must begin with redis://, rediss:// for TLS, redis-sentinel://, rediss-sentinel:// or redis-socket://";

    private static final String PARAMETERS = "; known are timeout, database, clientName, libraryName, libraryVersion,"
            + " verifyPeer, sentinelMasterId, sentinelUser and sentinelPassword. User and password stand before the host,"
            + " rediss:// is for TLS, and all else is set by methods of the builder";

    private static final String SPECIAL_CHARACTERS =
            "in a user or password / is written %2F, ? is written %3F, # is written %23 and % is written %25";

    /** How strictly the certificate of a server is checked. */
    public enum Verification {
        /** Its authority, and the host that it was made out to. */
        FULL,
        /** Its authority alone. */
        CA,
        /** Not at all. */
        NONE
    }

    /**
     * Who logs in.
     *
     * @param user null for the default one
     * @param password null if nobody logs in
     */
    public record Login(@Nullable String user, @Nullable String password) {

        @Override
        public String toString() {
            return "a login";
        }
    }

    private final Scheme scheme;
    private final List<Address> hosts = new ArrayList<>();
    private Login login = new Login(null, null);
    private @Nullable String sentinelUser;
    private @Nullable String sentinelPassword;
    private @Nullable String socket;
    private int database;
    private @Nullable String primary;
    private @Nullable String clientName;
    private @Nullable String libraryName;
    private @Nullable String libraryVersion;
    private Verification verification = Verification.FULL;
    private Duration timeout = CommandTimeout.DEFAULT;

    /** The database and the parameters, as they were written. */
    private String rest = "";

    private String withoutLogins = "";

    private ServerUri(Scheme scheme) {
        this.scheme = scheme;
    }

    /**
     * Reads an address. Without a scheme, as in {@code localhost:6379}, it is that of a server without TLS. White
     * space, a BOM and quotation marks around it are ignored.
     *
     * @throws IllegalArgumentException if the text is none, or contains something unsupported
     */
    public static ServerUri parse(String text) {
        String uri = PastedAddress.unwrapped(text);
        try {
            return parseUnwrapped(uri);
        } catch (IllegalArgumentException e) {
            throw PastedAddress.mistake(uri).map(ServerUri::refused).orElse(e);
        }
    }

    private static ServerUri parseUnwrapped(String uri) {
        if (uri.chars().anyMatch(Character::isISOControl)) throw refused("it must have no line breaks in it");
        Matcher parts = PARTS.matcher(WITHOUT_SCHEME.matcher(uri).matches() ? "redis://" + uri : uri);
        if (!parts.matches()) throw refused(SCHEMES);
        try {
            ServerUri server = new ServerUri(Scheme.of(parts.group(1)));
            server.read(parts);
            return server;
        } catch (IllegalArgumentException e) {
            // An unescaped special character in the password ended it early, and the rest was read as something else.
            throw uri.indexOf('@', parts.end(2)) < 0 ? e : refused(SPECIAL_CHARACTERS);
        }
    }

    private void read(Matcher parts) {
        String authority = parts.group(2);
        String path = parts.group(3).replaceFirst("^(/\\d+)/$", "$1");
        rest = parts.group(4) == null ? path : path + '?' + parts.group(4);
        int at = authority.lastIndexOf('@');
        if (at > 0) login = login(authority.substring(0, at));
        String names = authority.substring(at + 1);
        withoutLogins =
                parts.group(1) + "://" + names + SENTINEL_LOGIN.matcher(rest).replaceAll("$1***")
                        + (parts.group(5) == null ? "" : '#' + parts.group(5));
        if (scheme == Scheme.SOCKET) socket = socket(names, path);
        else if (path.length() > 1) database = database(path.substring(1));
        if (parts.group(4) != null) for (String each : parts.group(4).split("[&;]", 0)) readParameter(each);
        if (parts.group(5) != null) readPrimary(decoded(parts.group(5)));
        if (socket == null) for (String host : names.split(",", -1)) hosts.add(host(host.strip()));
        if (scheme.sentinel && (primary == null || primary.isEmpty()))
            throw refused("the name of the primary is missing: redis-sentinel://host1,host2/0#name");
    }

    /** {@code user:password}, {@code :password} or {@code password}. */
    private static Login login(String text) {
        if (PastedAddress.isUnresolvedLogin(text)) throw refused(PastedAddress.UNRESOLVED_LOGIN);
        int colon = text.indexOf(':');
        String user = colon > 0 ? decoded(text.substring(0, colon)) : null;
        String password = decoded(text.substring(colon + 1));
        return password.isEmpty() ? new Login(null, null) : new Login(user, password);
    }

    private static String socket(String hosts, String path) {
        if (!hosts.isEmpty())
            throw refused("a socket's path begins with a third slash: redis-socket:///run/redis.sock");
        if (path.length() < 2) throw refused("the path of the socket is missing");
        return decoded(path);
    }

    private void readParameter(String text) {
        if (text.isEmpty()) return;
        int equals = text.indexOf('=');
        if (equals < 0) throw refused("its parameters are written name=value");
        String name = text.substring(0, equals);
        String value = decoded(text.substring(equals + 1));
        if (value.isEmpty()) return;
        switch (name.toLowerCase(Locale.ROOT)) {
            case "timeout" -> timeout = timeout(value);
            case "database", "db" -> database = database(value);
            case "clientname" -> clientName = word(name, value);
            case "libraryname" -> libraryName = word(name, value);
            case "libraryversion" -> libraryVersion = word(name, value);
            case "verifypeer" -> verification = verification(value);
            case "sentinelmasterid" -> readPrimary(value);
            case "sentineluser" -> sentinelUser = ofSentinels(name, value);
            case "sentinelpassword" -> sentinelPassword = ofSentinels(name, value);
            default ->
                throw refused(
                        sentinelPassword == null
                                ? "it has the parameter " + name + ", which is not known" + PARAMETERS
                                : "a parameter after sentinelPassword is not known; in that password & is written %26"
                                        + " and ; is written %3B");
        }
    }

    private String ofSentinels(String parameter, String value) {
        if (scheme.sentinel) return value;
        throw refused("the parameter " + parameter + " needs redis-sentinel://");
    }

    private void readPrimary(String name) {
        if (!scheme.sentinel)
            throw refused(
                    "the name of a primary, by # or sentinelMasterId, needs redis-sentinel://; " + SPECIAL_CHARACTERS);
        if (name.matches(".*[@/#].*")) throw refused(SPECIAL_CHARACTERS);
        primary = name;
    }

    private Address host(String text) {
        Matcher host = HOST.matcher(text);
        if (!host.matches())
            throw refused(
                    text.isEmpty()
                            ? "the host is missing"
                            : "a host is a name or an address, and a port; IPv6 addresses are written [::1]:6379");
        String port = host.group(2);
        int number = port == null || port.isEmpty() ? scheme.port : Integer.parseInt(port);
        if (number < 1 || number > 65_535) throw refused("a port is from 1 to 65535");
        return new Address(host.group(1).replaceAll("[\\[\\]]", ""), number);
    }

    private static int database(String text) {
        if (!text.matches("\\d{1,9}")) throw refused("the database must be a number");
        return Integer.parseInt(text);
    }

    private static Duration timeout(String text) {
        Matcher parts = TIMEOUT.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) throw refused("its timeout must be a number and a unit, such as 500ms or 2s");
        String unit = parts.group(2);
        Duration timeout = Duration.of(Long.parseLong(parts.group(1)), UNITS.get(unit == null ? "ms" : unit));
        if (timeout.toMillis() < 10 || timeout.compareTo(Duration.ofMinutes(1)) > 0)
            throw refused("its timeout must be from 10ms to 1m");
        return timeout;
    }

    private static Verification verification(String text) {
        for (Verification each : Verification.values()) if (each.name().equalsIgnoreCase(text)) return each;
        throw refused("its verifyPeer must be full, ca or none");
    }

    /** Servers accept only printable ASCII without spaces. */
    private static String word(String parameter, String text) {
        if (text.chars().allMatch(c -> c > ' ' && c < 127)) return text;
        throw refused("its " + parameter + " must be of letters without accents, digits and signs, without spaces");
    }

    /** A plus sign means itself here, unlike in HTML forms. */
    private static String decoded(String text) {
        try {
            String decoded = URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
            // Otherwise the text has an unescaped percent sign, followed by two characters that happen to be
            // hexadecimal digits.
            if (decoded.indexOf('\uFFFD') < 0) return decoded;
        } catch (IllegalArgumentException e) {
            // Not passed on: its message contains a part of the text.
        }
        throw refused(SPECIAL_CHARACTERS);
    }

    private static IllegalArgumentException refused(String why) {
        return new IllegalArgumentException("uri must be that of a Redis server, such as redis://localhost:6379: " + why
                + " (what was given is not repeated here, as it may hold a password)");
    }

    /** The servers that the address names; none if it names a socket. */
    public List<Address> hosts() {
        return List.copyOf(hosts);
    }

    /** The only server, if the address names one that is reached over TCP without TLS. A proxy can stand in front of it. */
    public Optional<Address> plainServer() {
        return scheme == Scheme.PLAIN && hosts.size() == 1 ? Optional.of(hosts.get(0)) : Optional.empty();
    }

    /**
     * The address of a single server with this host and port, in the form that all client libraries accept. It contains the
     * password.
     */
    public String at(Address server) {
        String user = login.user == null ? "" : encoded(login.user);
        String who = login.password == null ? "" : user + ':' + encoded(login.password) + '@';
        String host = server.host().indexOf(':') < 0 ? server.host() : '[' + server.host() + ']';
        String start = startTls() ? "redis+tls://" : tls() ? "rediss://" : "redis://";
        return start + who + host + ':' + server.port() + rest;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The path of a Unix socket, or null. */
    public @Nullable String socket() {
        return socket;
    }

    /** The name under which the Sentinels know the primary; null if the address names no Sentinels. */
    public @Nullable String primary() {
        return primary;
    }

    /** Whether connections are encrypted. */
    public boolean tls() {
        return scheme.tls;
    }

    /** Whether they begin without encryption and change to it. */
    public boolean startTls() {
        return scheme == Scheme.START_TLS;
    }

    /** For the servers themselves. */
    public Login login() {
        return login;
    }

    /** For the Sentinels, which have users of their own. */
    public Login sentinelLogin() {
        return new Login(sentinelUser, sentinelPassword);
    }

    /** The number of the database. */
    public int database() {
        return database;
    }

    /** The name that the server shows, or null. */
    public @Nullable String clientName() {
        return clientName;
    }

    /** The library that the server shows, or null. */
    public @Nullable String libraryName() {
        return libraryName;
    }

    /** The version of that library, or null. */
    public @Nullable String libraryVersion() {
        return libraryVersion;
    }

    /** How strictly certificates are checked. */
    public Verification verification() {
        return verification;
    }

    /** How long a command waits for its answer. */
    public Duration timeout() {
        return timeout;
    }

    /**
     * The address as it was written, but without users and passwords. Parameters behind a login at Sentinels are left out,
     * too. For pages and reports.
     */
    public String withoutLogins() {
        return withoutLogins;
    }

    /** The servers without user and password, for messages. */
    @Override
    public String toString() {
        if (socket != null) return socket;
        String names = String.join(", ", hosts.stream().map(Address::toString).toList());
        return primary == null ? names : "the primary " + primary + " of the Sentinels " + names;
    }

    /** The scheme of the address, before {@code ://}. */
    private enum Scheme {
        PLAIN(false, false, 6379),
        TLS(true, false, 6379),
        START_TLS(true, false, 6379),
        SOCKET(false, false, 0),
        SENTINEL(false, true, 26_379),
        SENTINEL_TLS(true, true, 26_379);

        private final boolean tls;
        private final boolean sentinel;
        private final int port;

        Scheme(boolean tls, boolean sentinel, int port) {
            this.tls = tls;
            this.sentinel = sentinel;
            this.port = port;
        }

        static Scheme of(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "redis", "valkey" -> PLAIN;
                case "rediss", "redis+ssl", "valkeys" -> TLS;
                case "redis+tls" -> START_TLS;
                case "redis-socket", "redis+socket", "redis+uds", "valkey+uds" -> SOCKET;
                case "redis-sentinel" -> SENTINEL;
                case "rediss-sentinel" -> SENTINEL_TLS;
                default -> throw refused(SCHEMES);
            };
        }
    }
}
