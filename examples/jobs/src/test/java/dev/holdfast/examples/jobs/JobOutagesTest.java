package dev.holdfast.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.testing.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobExecutionContext;
import org.quartz.JobExecutionException;
import org.quartz.Scheduler;
import org.quartz.SchedulerException;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;
import org.quartz.listeners.JobListenerSupport;

/** The recipes while Redis is down, with work that fails, and with instances that start at different times. */
@Tag("long")
class JobOutagesTest {

    private final TestServer redis = TestServer.start();
    private final List<Scheduler> schedulers = new ArrayList<>();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final AtomicInteger failuresLeft = new AtomicInteger();
    private final AtomicInteger failedJobs = new AtomicInteger();
    private final AtomicInteger succeededJobs = new AtomicInteger();

    private final Exports exports = new Exports() {
        @Override
        public void write(String file) {
            if (failuresLeft.getAndDecrement() > 0) throw new IllegalStateException("the disk is full");
            done.add(file);
        }

        @Override
        public void report() {
            write("report");
        }
    };

    @AfterEach
    void close() throws SchedulerException {
        for (Scheduler each : schedulers) each.shutdown(true);
        redis.close();
    }

    /** Starts an instance whose scheduler runs the job now. */
    private void quartz(Holdfast holdfast, Class<? extends Job> job) throws SchedulerException {
        Properties settings = new Properties();
        settings.setProperty("org.quartz.scheduler.instanceName", "outages-" + schedulers.size());
        settings.setProperty("org.quartz.threadPool.threadCount", "1");
        Scheduler scheduler = new StdSchedulerFactory(settings).getScheduler();
        schedulers.add(scheduler);
        scheduler.getContext().put("holdfast", holdfast);
        scheduler.getContext().put("exports", exports);
        scheduler.getListenerManager().addJobListener(new JobListenerSupport() {
            @Override
            public String getName() {
                return "counting";
            }

            @Override
            public void jobWasExecuted(JobExecutionContext context, @Nullable JobExecutionException failure) {
                (failure == null ? succeededJobs : failedJobs).incrementAndGet();
            }
        });
        scheduler.scheduleJob(
                JobBuilder.newJob(job).build(),
                TriggerBuilder.newTrigger()
                        .usingJobData("file", "a.csv")
                        .startNow()
                        .build());
        scheduler.start();
    }

    private static void await(AtomicInteger jobs, int count) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> jobs.get() >= count);
    }

    @Test
    void quartzDropsNoJob() throws SchedulerException {
        redis.outage(Duration.ofHours(1));
        quartz(redis.holdfast(), QuartzExport.class);
        quartz(redis.holdfast(), QuartzReport.class);
        await(failedJobs, 2);
        failuresLeft.set(2);
        redis.outage(Duration.ZERO);
        await(succeededJobs, 2);
        assertThat(done).containsExactlyInAnyOrder("a.csv", "report");
    }

    @Test
    void anInstanceThatIsHoursLateDoesNotRepeatTheReport() throws SchedulerException {
        quartz(redis.anotherProcess(), QuartzReport.class);
        await(succeededJobs, 1);
        redis.advance(Duration.ofHours(2));
        quartz(redis.anotherProcess(), QuartzReport.class);
        await(succeededJobs, 2);
        assertThat(done).containsExactly("report");
    }

    /** A node whose timer the test drives. As in the JDK's scheduler, an exception would end the schedule. */
    private static final class Node extends ScheduledThreadPoolExecutor {

        private Runnable task = () -> {};
        private long periodMinutes;

        Node() {
            super(0);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable command, long first, long delay, TimeUnit unit) {
            task = command;
            periodMinutes = unit.toMinutes(delay);
            return schedule(() -> {}, 0, unit);
        }
    }

    @Test
    void theHourlyReportRunsOnceAnHourWheneverItsNodesStart() {
        List<Node> nodes = new ArrayList<>();
        List<Integer> minutes = new ArrayList<>();
        failuresLeft.set(1);
        for (int minute = 0; minute < 270; minute++) {
            if (minute % 15 == 1 && nodes.size() < 4) {
                Node node = new Node();
                var _ = HourlyReport.schedule(redis.anotherProcess().locks(), exports, node);
                node.shutdown();
                assertThat(node.periodMinutes).isEqualTo(1);
                nodes.add(node);
            }
            if (minute == 121) {
                redis.outage(Duration.ofSeconds(50));
                nodes.get(0).task.run();
            } else nodes.forEach(node -> node.task.run());
            if (done.size() > minutes.size()) minutes.add(minute);
            redis.advance(Duration.ofSeconds(60).plusMillis(1));
        }
        assertThat(done).hasSameSizeAs(minutes);
        assertThat(minutes)
                .as("the first run fails, and Redis is down for the third")
                .hasSize(4);
        // The server's clock also runs in real time, so a period may end a little early.
        for (int i = 1; i < minutes.size(); i++)
            assertThat(minutes.get(i) - minutes.get(i - 1)).isBetween(55, 61);
    }

    @Test
    void theJavadocShowsThatCode() throws IOException {
        String javadoc =
                Files.readString(Path.of("../../lock-core/src/main/java/dev/holdfast/lock/schedule/package-info.java"));
        String sample = javadoc.substring(javadoc.indexOf("{@code\n") + 7, javadoc.indexOf("}</pre>"));
        assertThat(Files.readString(Path.of("src/main/java/dev/holdfast/examples/jobs/HourlyReport.java")))
                .containsIgnoringWhitespaces(sample.replaceAll("(?m)^ \\* ?", ""));
    }
}
