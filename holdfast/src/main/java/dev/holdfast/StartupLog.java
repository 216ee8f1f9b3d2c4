package dev.holdfast;

import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Durations;
import dev.holdfast.lock.internal.grace.GracePolicy;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The line by which an operator finds the instance of a holder that no longer replies, of which the inspector shows only the id. */
final class StartupLog {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast");

    private StartupLog() {}

    /**
     * Logs that a client has started.
     *
     * @param server with the namespace, and without credentials
     * @param gracePeriod null for the default
     */
    static void log(Locks client, String server, @Nullable Duration gracePeriod) {
        String period = gracePeriod == null
                ? Durations.text(GracePolicy.DEFAULT.period()) + " (default)"
                : gracePeriod.isZero() ? "none" : Durations.text(gracePeriod);
        LOG.log(Level.INFO, "Holdfast " + version() + ": " + client + " uses " + server + ", grace period " + period);
    }

    /** The manifest would not do: the module path hides it, and a shaded jar has the application's. */
    private static String version() {
        Properties properties = new Properties();
        try (InputStream in =
                StartupLog.class.getResourceAsStream("/META-INF/maven/dev.holdfast/holdfast/pom.properties")) {
            if (in != null) properties.load(in);
        } catch (IOException unreadable) {
            // The rest of the line is still of use.
        }
        return properties.getProperty("version", "(version unknown)");
    }
}
