package dev.holdfast.redis.connection;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What happens to an address on its way through web pages, editors, {@code .env} files and templates. */
final class PastedAddress {

    static final String UNRESOLVED_LOGIN = "its user or password is a variable, ${...}, which was not resolved";

    private static final String QUOTES = "\"'`\u2018\u2019\u201c\u201d\u201e";

    /** As a shell, Spring, Kubernetes and cmd.exe write one. A default value is left out: it may contain a password. */
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{[\\w.-]++}?|\\$\\([\\w.-]++\\)|\\$[A-Za-z_]\\w*+|^%[A-Za-z_]\\w*+%|\\{\\{");

    private static final Pattern LOGIN_VARIABLE = Pattern.compile("(?:^|:)\\$\\{[A-Za-z_][\\w.-]*+}(?:$|:)");

    private static final Pattern SECOND_URI = Pattern.compile("(?i)[,;\\s][\"']?(?:redis|valkey)[\\w+-]{0,12}://");

    /** The format of StackExchange.Redis, which the Azure portal shows. */
    private static final Pattern CONNECTION_STRING = Pattern.compile("(?i), ?(?:password|ssl|abortConnect)=");

    private PastedAddress() {}

    /** Removes white space, a BOM and a pair of quotation marks from around the address. */
    static String unwrapped(String text) {
        String bare = trimmed(text);
        int last = bare.length() - 1;
        return last > 0 && isQuote(bare.charAt(0)) && isQuote(bare.charAt(last))
                ? trimmed(bare.substring(1, last))
                : bare;
    }

    private static String trimmed(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isInvisible(text.charAt(start))) start++;
        while (start < end && isInvisible(text.charAt(end - 1))) end--;
        return text.substring(start, end);
    }

    /** Whether the whole user or the whole password of {@code user:password} is a variable. */
    static boolean isUnresolvedLogin(String login) {
        return LOGIN_VARIABLE.matcher(login).find();
    }

    /**
     * Returns why the text is no address, if it shows a known mistake. Only for a text that the parser has refused: a valid
     * password may look like any of them.
     */
    static Optional<String> mistake(String uri) {
        if (uri.isEmpty()) return Optional.of("it is empty");
        Matcher variable = VARIABLE.matcher(uri);
        if (variable.lookingAt() && (variable.end() == uri.length() || uri.startsWith("${")))
            return Optional.of(unresolved(variable.group()));
        if (SECOND_URI.matcher(uri).find())
            return Optional.of("it is a list of several URIs. The nodes of a cluster are written"
                    + " redis://host1:7000,host2:7000; a quorum of independent servers takes each URI as an argument of"
                    + " its own");
        if (CONNECTION_STRING.matcher(uri).find())
            return Optional.of(
                    "it is a connection string, as Azure shows it for .NET. Write host:port,password=KEY,ssl=True"
                            + " as rediss://:KEY@host:port, with each / in the key as %2F");
        if (isQuote(uri.charAt(0)) || isQuote(uri.charAt(uri.length() - 1)))
            return Optional.of("it has a quotation mark at one end only");
        // Without what may be a password: the login, and the parameters.
        String servers = uri.substring(uri.lastIndexOf('@') + 1).split("[?&]", 2)[0];
        if (uri.lastIndexOf('?', uri.lastIndexOf('@')) >= 0) return Optional.empty();
        variable = VARIABLE.matcher(servers);
        if (variable.find()) return Optional.of(unresolved(variable.group()));
        return servers.chars()
                .filter(each -> each > 0x7f && isInvisible((char) each))
                .mapToObj(each -> String.format(Locale.ROOT, "it contains the invisible character U+%04X", each))
                .findFirst();
    }

    /** Without braces, a name that is not in upper case may be the rest of a password. */
    private static String unresolved(String variable) {
        boolean shown = variable.matches("\\$\\{.*}|[$%(]+[A-Z][A-Z_]*[)%]?");
        return "it contains " + (shown ? "the variable " + variable : "a variable") + ", which was not resolved";
    }

    private static boolean isQuote(char character) {
        return QUOTES.indexOf(character) >= 0;
    }

    private static boolean isInvisible(char character) {
        return Character.isWhitespace(character)
                || Character.isSpaceChar(character)
                || Character.getType(character) == Character.FORMAT;
    }
}
