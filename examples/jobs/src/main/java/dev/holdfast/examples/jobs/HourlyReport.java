package dev.holdfast.examples.jobs;

import dev.holdfast.lock.Locks;
import dev.holdfast.lock.schedule.RunOnce;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A report each hour with the JDK's scheduler alone: the sample in the Javadoc of {@code dev.holdfast.lock.schedule}. */
public final class HourlyReport {

    private static final System.Logger LOG = System.getLogger(HourlyReport.class.getName());

    private HourlyReport() {}

    public static ScheduledFuture<?> schedule(Locks locks, Exports exports, ScheduledExecutorService scheduler) {
        RunOnce report = RunOnce.builder(locks.lock("job:report"))
                .minimumHold(Duration.ofHours(1)) // the period
                .build();
        Runnable attempt = () -> {
            try {
                report.asRunnable(exports::report).run();
            } catch (RuntimeException e) { // would end the schedule
                LOG.log(Level.ERROR, "The report failed", e);
            }
        };
        return scheduler.scheduleWithFixedDelay(attempt, 0, 1, TimeUnit.MINUTES);
    }
}
