package dev.holdfast.spring;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.inspect.Inspection;
import dev.holdfast.lock.inspect.Inspector;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells of calls that wait for long, and of who holds what they want: perhaps the very call that waits for them, on
 * another thread.
 *
 * <p>One task looks at all of them once a second while there are any, because nearly every wait is over before a timer of
 * its own would have been worth its price.
 */
final class LongWaits {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.spring");

    private static final Duration LONG = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** A method is reported once in this time, however many of its calls wait. */
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final Inspector inspector;
    private final TimeSource time;
    private final Set<Wait> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean looking = new AtomicBoolean();

    /** When each method was reported last. Used by one task at a time. */
    private final Map<String, Long> told = new ConcurrentHashMap<>();

    LongWaits(Inspector inspector, TimeSource time) {
        this.inspector = inspector;
        this.time = time;
    }

    /** A call that waits. */
    final class Wait {

        private final Demand demand;
        private final String thread = Thread.currentThread().getName();
        private final long since = time.nanos();

        private Wait(Demand demand) {
            this.demand = demand;
        }

        void end() {
            waiting.remove(this);
        }
    }

    Wait begin(Demand demand) {
        Wait wait = new Wait(demand);
        waiting.add(wait);
        if (!looking.get()) lookLater();
        return wait;
    }

    private void lookLater() {
        if (looking.compareAndSet(false, true)) time.schedule(PAUSE.toNanos(), this::look);
    }

    private void look() {
        long now = time.nanos();
        for (Wait wait : waiting) if (now - wait.since >= LONG.toNanos() && isNews(wait, now)) tell(wait, now);
        looking.set(false);
        if (!waiting.isEmpty()) lookLater();
    }

    private boolean isNews(Wait wait, long now) {
        Long last = told.get(wait.demand.by());
        if (last != null && now - last < QUIET.toNanos()) return false;
        told.put(wait.demand.by(), now);
        return true;
    }

    private void tell(Wait wait, long now) {
        String waits = wait.demand.by() + " on thread " + wait.thread + " has waited for "
                + Duration.ofNanos(now - wait.since).toSeconds() + " s for " + wait.demand.text();
        List<SharedLease> here = wait.demand.client().running().stream()
                .filter(hold -> wait.demand.subjects().stream().anyMatch(hold::isOf))
                .limit(3)
                .toList();
        if (!here.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "{0}, which is held here by {1}. If that call waits for this one, neither goes on: nested calls share"
                            + " what they hold on one thread only.",
                    waits,
                    here.stream().map(SharedLease::toString).collect(Collectors.joining(", ")));
            return;
        }
        Subject subject = wait.demand.subjects().get(0);
        inspector
                .holdersAsync(subject.kind(), subject.name())
                .whenComplete((holders, failure) ->
                        LOG.log(Level.WARNING, "{0}, which is held by {1}.", waits, text(holders, failure)));
    }

    private static String text(@Nullable List<Inspection.Holder> holders, @Nullable Throwable failure) {
        if (holders == null) return "another process (" + failure + ")";
        if (holders.isEmpty()) return "nobody at this moment";
        return holders.stream().limit(3).map(Inspection.Holder::toString).collect(Collectors.joining("; "));
    }
}
