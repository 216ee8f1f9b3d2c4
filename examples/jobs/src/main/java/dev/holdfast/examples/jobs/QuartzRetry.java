package dev.holdfast.examples.jobs;

import org.quartz.DateBuilder;
import org.quartz.DateBuilder.IntervalUnit;
import org.quartz.JobExecutionContext;
import org.quartz.JobExecutionException;
import org.quartz.SchedulerException;
import org.quartz.TriggerBuilder;

/** Runs a failed job again after a pause. Quartz's own "refire immediately" has none, and keeps a scheduler from shutting down. */
final class QuartzRetry {

    private QuartzRetry() {}

    /** Schedules the retry with the same data, and returns the exception that reports the failure. */
    static JobExecutionException later(JobExecutionContext context, Exception failure) {
        try {
            context.getScheduler()
                    .scheduleJob(TriggerBuilder.newTrigger()
                            .forJob(context.getJobDetail())
                            .usingJobData(context.getTrigger().getJobDataMap())
                            .startAt(DateBuilder.futureDate(2, IntervalUnit.SECOND))
                            .build());
        } catch (SchedulerException e) {
            failure.addSuppressed(e);
        }
        return new JobExecutionException(failure);
    }
}
