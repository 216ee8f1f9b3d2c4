package dev.holdfast.redis.connection;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The oldest version of a client library that a transport links against. An older one would fail with a {@link LinkageError} that
 * names neither library nor version, perhaps only later and on one of the library's threads.
 *
 * @param artifact the Maven coordinates, {@code group:artifact}
 * @param major of the oldest version
 * @param minor of the oldest version
 * @param recommended the version that a refusal names
 */
public record ClientVersion(String artifact, int major, int minor, String recommended) {

    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})");

    /**
     * Recommends the oldest version.
     *
     * @param artifact the Maven coordinates, {@code group:artifact}
     * @param major of the oldest version
     * @param minor of the oldest version
     */
    public ClientVersion(String artifact, int major, int minor) {
        this(artifact, major, minor, major + "." + minor);
    }

    /**
     * Refuses a library that is too old. One whose version is unknown, as in a native image, passes.
     *
     * @param type any top-level class of the library
     * @throws IllegalStateException if the library is too old
     */
    public void require(Class<?> type) {
        versionOf(type).ifPresent(this::require);
    }

    void require(String version) {
        Matcher numbers = NUMBERS.matcher(version);
        if (!numbers.lookingAt()) return;
        int foundMajor = Integer.parseInt(numbers.group(1));
        if (foundMajor < major || (foundMajor == major && Integer.parseInt(numbers.group(2)) < minor))
            throw new IllegalStateException(
                    "Holdfast needs " + artifact + " " + recommended + " or later, and the class path has " + version);
    }

    /** Reads the jar that holds the class: another jar may carry a shaded copy of another version. */
    @SuppressWarnings("deprecation") // new URL(context, spec): only this keeps the handler of a nested jar
    Optional<String> versionOf(Class<?> type) {
        URL file = type.getResource(type.getSimpleName() + ".class");
        if (file == null) return Optional.empty();
        String toRoot = type.getPackageName().replaceAll("[^.]+\\.?", "../");
        String metadata = "META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties";
        try (InputStream in = new URL(file, toRoot + metadata).openStream()) {
            Properties properties = new Properties();
            properties.load(in);
            return Optional.ofNullable(properties.getProperty("version"));
        } catch (IOException withoutMetadata) {
            return Optional.empty();
        }
    }
}
