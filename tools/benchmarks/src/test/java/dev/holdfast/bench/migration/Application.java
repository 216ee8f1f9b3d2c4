package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Two instances of a migrated application, each with its own client. The rows of a subclass run once in each {@link Round}, and check
 * what the other instance sees. A restart closes the client and opens a new one.
 */
abstract class Application implements AutoCloseable {

    enum Round {
        FIRST_INSTANCE,
        SECOND_INSTANCE,
        /** Begins with a restart, and restarts again wherever a row holds a lease. */
        RESTARTS
    }

    /** Tries once to acquire what a row acquires. */
    interface Attempt extends Function<Holdfast, Optional<? extends Lease>> {}

    static final Attempt STOCK = client -> client.lock("stock").tryAcquire();

    private final String uri;
    private final Map<String, Long> last = new HashMap<>();

    /** The client of the instance that runs the rows. */
    Holdfast holdfast;

    Holdfast other;
    Round round = Round.FIRST_INSTANCE;

    Application(String uri) {
        this.uri = uri;
        holdfast = Holdfast.connect(uri);
        other = Holdfast.connect(uri);
    }

    final void begin(Round next) {
        round = next;
        Holdfast previous = holdfast;
        holdfast = other;
        other = previous;
        if (next == Round.RESTARTS) restart();
        else clientChanged();
    }

    private void restart() {
        holdfast.close();
        holdfast = Holdfast.connect(uri);
        clientChanged();
    }

    /** Obtains again what was obtained from the previous client. */
    void clientChanged() {}

    /** The other instance is excluded until this one restarts. */
    final void assertHeld(Attempt attempt) {
        assertThat(attempt.apply(other)).isEmpty();
        if (round != Round.RESTARTS) return;
        restart();
        assertFree(attempt);
    }

    /** Both instances are excluded, also after a restart. */
    final void assertKept(Attempt attempt) {
        if (round == Round.RESTARTS) restart();
        assertThat(attempt.apply(other)).isEmpty();
        assertThat(attempt.apply(holdfast)).isEmpty();
    }

    /** Waits for less than any lease of the rows, so that an expiry does not pass for a release. */
    final void assertFree(Attempt attempt) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(8))
                .until(() -> attempt.apply(other).map(Lease::release).isPresent());
    }

    final void assertInEachRound(long actual, long first, long second, long afterRestart) {
        assertThat(actual)
                .isEqualTo(
                        switch (round) {
                            case FIRST_INSTANCE -> first;
                            case SECOND_INSTANCE -> second;
                            case RESTARTS -> afterRestart;
                        });
    }

    final void assertIncreases(String what, long value) {
        assertThat(value).as(what).isGreaterThan(last.getOrDefault(what, 0L));
        last.put(what, value);
    }

    static void awaitThat(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    abstract void closeOldLibrary();

    @Override
    public final void close() {
        holdfast.close();
        other.close();
        closeOldLibrary();
    }
}
