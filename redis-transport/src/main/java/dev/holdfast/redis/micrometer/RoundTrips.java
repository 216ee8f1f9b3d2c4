package dev.holdfast.redis.micrometer;

import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.internal.EventQueue;
import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.micrometer.MeterOptions;
import dev.holdfast.lock.micrometer.NameGroups;
import dev.holdfast.lock.micrometer.NameTagger;
import dev.holdfast.redis.Script;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The round-trip timers of a transport, one for each script. Thread-safe.
 *
 * <p>The thread that delivers a reply never registers a timer. It could wait at the registry's monitor behind the application's
 * virtual threads, and no lease would be renewed meanwhile.
 */
final class RoundTrips {

    private static final int MAX_SCRIPTS = 250;
    private static final int MAX_BACKLOG = 65_536;

    private final NameGroups<Timer> timers;
    private final Map<String, Timer> registered = new PinnedMap<>();
    private final EventQueue unregistered =
            new EventQueue("the meters of a transport", CallbackExecutors.DEFAULT, 1, MAX_BACKLOG);

    RoundTrips(MeterRegistry registry, MeterOptions options) {
        NameTagger files = file -> file;
        timers = new NameGroups<>(
                files.capped(MAX_SCRIPTS),
                file -> RedisMeter.ROUND_TRIP.definition().timer(registry, options, file));
        // Registered at 0 from the start, so that failures can be compared with it even if Redis never answers.
        timers.of(NameTagger.OTHER);
    }

    void record(Script script, long nanos) {
        String file = fileOf(script.toString());
        Timer known = registered.get(file);
        if (known != null) known.record(nanos, TimeUnit.NANOSECONDS);
        else unregistered.offer(() -> register(file).record(nanos, TimeUnit.NANOSECONDS));
    }

    private Timer register(String file) {
        Timer timer = timers.of(file);
        if (registered.size() < MAX_SCRIPTS) registered.put(file, timer);
        return timer;
    }

    /**
     * Returns the name of a script's file. For an application's script behind a check, the check's file: there may be
     * any number of application scripts.
     */
    private static String fileOf(String script) {
        int within = script.lastIndexOf(" within ");
        String file = within < 0 ? script : script.substring(within + " within ".length());
        return file.endsWith(".lua") ? file.substring(0, file.length() - ".lua".length()) : file;
    }
}
