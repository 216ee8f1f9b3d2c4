package dev.holdfast.examples.jobs;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.PermitLease;
import org.quartz.Job;
import org.quartz.JobExecutionContext;
import org.quartz.JobExecutionException;

/** Two exports at a time, in all schedulers together. */
@SuppressWarnings("try") // a permit is held, not used
public final class QuartzExport implements Job {

    // Quartz sets both from scheduler.getContext().
    @SuppressWarnings("NullAway.Init")
    private Holdfast holdfast;

    @SuppressWarnings("NullAway.Init")
    private Exports exports;

    @Override
    public void execute(JobExecutionContext context) throws JobExecutionException {
        try (PermitLease permit = holdfast.semaphore("exports", 2).acquire()) {
            exports.write(context.getMergedJobDataMap().getString("file"));
        } catch (InterruptedException | RuntimeException e) {
            throw QuartzRetry.later(context, e); // Quartz itself never retries
        }
    }

    public void setHoldfast(Holdfast holdfast) {
        this.holdfast = holdfast;
    }

    public void setExports(Exports exports) {
        this.exports = exports;
    }
}
