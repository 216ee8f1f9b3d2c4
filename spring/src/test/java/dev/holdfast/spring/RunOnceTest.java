package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.testing.TestServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Scheduled jobs that run on one instance. */
class RunOnceTest {

    private static final AtomicInteger RUNS = new AtomicInteger();

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Jobs {

        /** A bean that Spring can subclass. */
        @Bean
        Report report() {
            return new Report();
        }
    }

    static class Report {

        @Scheduled(fixedDelay = 5)
        @RunOnce(atLeast = "1h")
        public void write() {
            RUNS.incrementAndGet();
        }
    }

    @Test
    void aJobRunsOnceWithinItsShortestTimeHoweverOftenItIsStarted() {
        try (AnnotationConfigApplicationContext context = Beans.with(Jobs.class)) {
            Awaitility.await().until(() -> RUNS.get() == 1);
            Report report = context.getBean(Report.class);
            report.write();
            assertThat(RUNS).hasValue(1);
            Holdfast holdfast = context.getBean(Holdfast.class);
            assertThat(holdfast.lock(Report.class.getName() + ".write").tryAcquire())
                    .isEmpty();
        }
    }

    @Test
    void atMostMustNotBeShorterThanAtLeast() {
        assertThatThrownBy(() -> Beans.with(Impossible.class))
                .hasStackTraceContaining("@RunOnce on " + Impossible.class.getName() + ".run: ");
    }

    static class Impossible {
        @RunOnce(atLeast = "2m", atMost = "1m")
        public void run() {}
    }

    static class Import {
        final AtomicInteger runs = new AtomicInteger();

        @RunOnce(atLeast = "1h")
        public void run() {
            runs.incrementAndGet();
        }

        public int runs() {
            return runs.get();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Partners {
        @Bean
        Import north() {
            return new Import();
        }

        @Bean
        Import south() {
            return new Import();
        }
    }

    @Test
    void twoBeansOfOneClassAreTwoJobs() {
        try (AnnotationConfigApplicationContext context = Beans.with(Partners.class)) {
            for (String partner : List.of("north", "south", "north", "south")) {
                Import job = context.getBean(partner, Import.class);
                job.run();
                assertThat(job.runs()).isOne();
            }
        }
    }

    @Test
    void aSkippedRunIsLoggedAndAlsoWhetherAnotherApplicationHasTheJob() {
        Logger logger = Logger.getLogger("dev.holdfast.spring");
        Level before = logger.getLevel();
        logger.setLevel(Level.FINE);
        try (TestServer server = TestServer.start();
                Logs logs = Logs.of("dev.holdfast.spring");
                AnnotationConfigApplicationContext shop = Beans.with(server::holdfast, Import.class);
                AnnotationConfigApplicationContext mail = new AnnotationConfigApplicationContext()) {
            mail.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("test", Map.of("spring.application.name", "mail")));
            mail.registerBean("holdfast", Holdfast.class, server::anotherProcess);
            mail.register(Beans.Client.class, Import.class);
            mail.refresh();
            shop.getBean(Import.class).run();
            mail.getBean(Import.class).run();
            assertThat(mail.getBean(Import.class).runs()).isZero();
            assertThat(logs.messages()).first().asString().contains("Import.run was skipped: another call has lock");
            Awaitility.await()
                    .untilAsserted(() -> assertThat(logs.messages())
                            .last()
                            .asString()
                            .contains("the application application runs a job with the same name"));
        } finally {
            logger.setLevel(before);
        }
    }
}
