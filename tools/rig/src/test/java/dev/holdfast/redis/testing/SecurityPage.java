package dev.holdfast.redis.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The permissions that {@code docs/operate/security.md} documents: one line for all clients, and one for each feature, as
 * {@code ACL SETUSER app RULES} below a line {@code # FEATURE}. Tests use them, which proves the page right.
 */
public final class SecurityPage {

    /** The name of the line for all clients. */
    public static final String EVERYBODY = "every client";

    private static final String LINE = "ACL SETUSER app ";
    private static final Map<String, List<String>> RIGHTS = read();

    private SecurityPage() {}

    /** The features that have a line, except {@link #EVERYBODY} and those for particular set-ups. */
    public static List<String> features() {
        return RIGHTS.keySet().stream()
                .filter(feature -> !feature.equals(EVERYBODY) && !feature.startsWith("if "))
                .toList();
    }

    /** The ACL rules of a feature. */
    public static List<String> rights(String feature) {
        List<String> rights = RIGHTS.get(feature);
        if (rights == null) throw new IllegalArgumentException("docs/operate/security.md has no line for " + feature);
        return rights;
    }

    /** Creates a user with exactly the permissions for these features. */
    public static void allow(RedisServer server, String user, String password, Collection<String> features) {
        allow(server, user, password, features, "");
    }

    /** As above, with a prefix for each pattern of keys and channels, as the page describes for a namespace. */
    public static void allow(
            RedisServer server, String user, String password, Collection<String> features, String namespace) {
        List<String> words = new ArrayList<>(List.of("ACL", "SETUSER", user));
        rights(EVERYBODY).stream()
                .map(word -> word.equals(">PASSWORD") ? ">" + password : word)
                .map(word -> word.replaceFirst("^&", "&" + namespace))
                .forEach(words::add);
        features.stream()
                .flatMap(feature -> rights(feature).stream())
                .map(word -> word.replaceFirst("^[~&]", "$0" + namespace))
                .forEach(words::add);
        String reply = server.command(words.toArray(String[]::new));
        if (!reply.equals("OK")) throw new IllegalStateException(words + ": " + reply);
    }

    /** The commands that a feature's line permits for its scripts. */
    public static SortedSet<String> commands(String feature) {
        return starting("+", rights(feature));
    }

    /** The key patterns that a feature's line permits. */
    public static SortedSet<String> keys(String feature) {
        return starting("~", rights(feature));
    }

    private static SortedSet<String> starting(String sign, List<String> rules) {
        return rules.stream()
                .filter(rule -> rule.startsWith(sign))
                .map(rule -> rule.substring(sign.length()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, List<String>> read() {
        Map<String, List<String>> rights = new LinkedHashMap<>();
        String feature = "";
        for (String line : lines()) {
            if (line.startsWith("# ")) feature = line.substring(2);
            if (line.startsWith(LINE)) {
                String rules = line.substring(LINE.length());
                rights.computeIfAbsent(feature, none -> new ArrayList<>()).addAll(Arrays.asList(rules.split(" ")));
            }
        }
        return rights;
    }

    private static List<String> lines() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("docs/operate/security.md"))) {
            folder = folder.getParent();
            if (folder == null)
                throw new IllegalStateException("docs/operate/security.md is in no folder above this one");
        }
        try {
            return Files.readAllLines(folder.resolve("docs/operate/security.md"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
