package dev.holdfast;

import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Durations;
import dev.holdfast.lock.internal.grace.GracePolicy;
import dev.holdfast.lock.internal.grace.KnownServers;
import dev.holdfast.lock.internal.grace.ReclaimingStore;
import dev.holdfast.lock.spi.LeaseStore;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.util.Properties;

/** The line by which an operator finds the instance of a holder that no longer replies, of which the inspector shows only the id. */
final class StartupLog {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast");

    private StartupLog() {}

    /**
     * Logs that a client has started.
     *
     * @param server with the namespace, and without credentials
     * @param store as the client uses it
     */
    static void log(Locks client, String server, LeaseStore store) {
        String period = store instanceof ReclaimingStore view ? periodOf(view.servers()) : "none";
        LOG.log(Level.INFO, "Holdfast " + version() + ": " + client + " uses " + server + ", grace period " + period);
    }

    private static String periodOf(KnownServers servers) {
        if (!servers.isEnabled()) return "off";
        GracePolicy policy = servers.policy();
        return Durations.text(policy.period()) + (policy.isDefault() ? " (default)" : "");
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
