package dev.holdfast.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import dev.holdfast.Holdfast;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.h2.jdbcx.JdbcDataSource;
import org.jobrunr.configuration.JobRunr;
import org.jobrunr.scheduling.JobScheduler;
import org.jobrunr.server.BackgroundJobServerConfiguration;
import org.jobrunr.server.JobActivator;
import org.jobrunr.storage.InMemoryStorageProvider;
import org.jobrunr.utils.mapper.gson.GsonJsonMapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.SchedulerException;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;

/** Two schedulers each, as on two instances of an application. */
@Tag("long")
class JobsTest {

    private static final int JOBS = 8;

    private final Holdfast holdfast = Holdfast.inMemory();
    private final Counted exports = new Counted();

    @AfterEach
    void close() {
        holdfast.close();
    }

    private static final class Counted implements Exports {

        private final AtomicInteger running = new AtomicInteger();
        private final AtomicInteger most = new AtomicInteger();
        private final AtomicInteger written = new AtomicInteger();
        private final AtomicInteger reports = new AtomicInteger();

        @Override
        public void write(String file) {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            try {
                Thread.sleep(30);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            running.decrementAndGet();
            written.incrementAndGet();
        }

        @Override
        public void report() {
            reports.incrementAndGet();
        }

        void awaitAll() {
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> written.get() == JOBS);
            assertThat(most).hasValue(2);
        }
    }

    private org.quartz.Scheduler quartz(String name) throws SchedulerException {
        Properties settings = new Properties();
        settings.setProperty("org.quartz.scheduler.instanceName", name);
        settings.setProperty("org.quartz.threadPool.threadCount", "4");
        org.quartz.Scheduler scheduler = new StdSchedulerFactory(settings).getScheduler();
        scheduler.getContext().put("holdfast", holdfast);
        scheduler.getContext().put("exports", exports);
        scheduler.start();
        return scheduler;
    }

    private static void start(org.quartz.Scheduler scheduler, Class<? extends Job> job, String file)
            throws SchedulerException {
        scheduler.scheduleJob(
                JobBuilder.newJob(job).usingJobData("file", file).build(),
                TriggerBuilder.newTrigger().startNow().build());
    }

    @Test
    void quartz() throws SchedulerException {
        org.quartz.Scheduler one = quartz("one");
        org.quartz.Scheduler two = quartz("two");
        try {
            for (int i = 0; i < JOBS; i++) start(i % 2 == 0 ? one : two, QuartzExport.class, "f" + i);
            exports.awaitAll();
            start(one, QuartzReport.class, "");
            start(two, QuartzReport.class, "");
        } finally {
            one.shutdown(true);
            two.shutdown(true);
        }
        assertThat(exports.reports).hasValue(1);
    }

    @Test
    void dbScheduler() throws SQLException {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:jobs;DB_CLOSE_DELAY=-1");
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("""
                    create table scheduled_tasks (task_name varchar(100), task_instance varchar(100), task_data blob,
                      execution_time timestamp with time zone, picked boolean, picked_by varchar(50),
                      last_success timestamp with time zone, last_failure timestamp with time zone,
                      consecutive_failures int, last_heartbeat timestamp with time zone, version bigint, priority smallint,
                      primary key (task_name, task_instance))""");
        }
        OneTimeTask<String> task = DbSchedulerExport.task(holdfast, exports);
        List<Scheduler> schedulers = Stream.of("one", "two")
                .map(name -> Scheduler.create(database, task)
                        .threads(4)
                        .pollingInterval(Duration.ofMillis(50))
                        .build())
                .toList();
        try {
            schedulers.forEach(Scheduler::start);
            for (int i = 0; i < JOBS; i++)
                schedulers.get(0).schedule(task.instance("export-" + i, "f" + i), Instant.now());
            exports.awaitAll();
        } finally {
            schedulers.forEach(Scheduler::stop);
        }
    }

    @Test
    void jobRunr() {
        JobActivator activator = new JobActivator() {
            @Override
            public <T> T activateJob(Class<T> type) {
                return type.cast(new JobRunrExport(holdfast, exports));
            }
        };
        JobScheduler scheduler = JobRunr.configure()
                .useJsonMapper(new GsonJsonMapper())
                .useJobActivator(activator)
                .useStorageProvider(new InMemoryStorageProvider())
                .useBackgroundJobServer(BackgroundJobServerConfiguration.usingStandardBackgroundJobServerConfiguration()
                        .andWorkerCount(8)
                        .andPollInterval(Duration.ofMillis(200)))
                .initialize()
                .getJobScheduler();
        try {
            IntStream.range(0, JOBS)
                    .mapToObj(i -> "f" + i)
                    .forEach(file -> scheduler.<JobRunrExport>enqueue(job -> job.write(file)));
            exports.awaitAll();
        } finally {
            JobRunr.destroy();
        }
    }
}
