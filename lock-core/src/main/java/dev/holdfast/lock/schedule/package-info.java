/**
 * Scheduled jobs that every node starts by its own clock, but that only one node should run.
 *
 * <p>Start at {@link dev.holdfast.lock.schedule.RunOnce}:
 *
 * <pre>{@code
 * RunOnce report = RunOnce.builder(locks.lock("job:report"))
 *         .minimumHold(Duration.ofHours(1)) // the period
 *         .build();
 * Runnable attempt = () -> {
 *     try {
 *         report.asRunnable(exports::report).run();
 *     } catch (RuntimeException e) { // would end the schedule
 *         LOG.log(Level.ERROR, "The report failed", e);
 *     }
 * };
 * return scheduler.scheduleWithFixedDelay(attempt, 0, 1, TimeUnit.MINUTES);
 * }</pre>
 *
 * <p><b>A timer that counts from its node's start</b> fires at another time on each node. So here every node tries each minute,
 * and the minimum hold is the period: the first try after it runs the job. A run that fails is not repeated before then.
 *
 * <p><b>With a cron schedule</b> all nodes start the job at about the same time. Suppose that node A starts it at noon and
 * ends it after 5 ms, and that node B's clock is three seconds late. When B starts the job, the lock would be free again,
 * and the job would run twice.
 * Therefore the lock stays taken until the minimum hold is over, counted by the server from the moment of the grant.
 *
 * <ul>
 *   <li>It must be <em>longer</em> than the largest difference between two nodes' clocks, plus the delays of their
 *       timers (long garbage collections, a busy pool), plus the {@linkplain dev.holdfast.lock.Locks.Builder#patience
 *       patience} for a slow store.
 *   <li>It must be <em>shorter</em> than the period minus the same sum, or the next slot is skipped.
 * </ul>
 *
 * <p>Half the period is a good choice if the clocks differ by less than that. The nodes' clocks influence nothing else.
 *
 * <p><b>If clocks differ by more than a period</b>, or if a slot must never run twice however late a node is, give each
 * slot its own name: {@code RunOnce.builder(locks.lock("job:report:" + plannedTime))}, with a minimum hold that
 * outlasts the latest node. These names are freed when their minimum hold is over. Two slots can then run at the same
 * time.
 *
 * <p><b>What it does not promise.</b> At most one node runs the job, not exactly one: if a node crashes during a run,
 * the rest of the work is not done until the next slot. And a node that is paused beyond the end of its lease can go on
 * working beside its successor, so pass the lease's fencing token to whatever the task changes.
 */
@NullMarked
package dev.holdfast.lock.schedule;

import org.jspecify.annotations.NullMarked;
