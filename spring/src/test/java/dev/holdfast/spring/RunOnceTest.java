package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.testing.TestServer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.aopalliance.intercept.MethodInterceptor;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.MapPropertySource;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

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

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods(proxyTargetClass = true)
    static class Retries {}

    static class Flaky {
        @RunOnce(atLeast = "1h")
        @Retryable(maxRetries = 2, delay = 1)
        public void run(Runnable attempt) {
            attempt.run();
        }

        @RunOnce(atLeast = "1h")
        @Retryable(maxRetries = 2, delay = 1)
        public Mono<Void> runLater(Runnable attempt) {
            return Mono.fromRunnable(attempt);
        }

        @Locked("order")
        @Retryable(maxRetries = 2, delay = 1)
        public void pay(Runnable attempt) {
            attempt.run();
        }
    }

    @Test
    void allAttemptsOfARetriedJobAreOneRunWhoseFailureIsReported() {
        try (AnnotationConfigApplicationContext context = Beans.with(Retries.class, Flaky.class)) {
            Flaky job = context.getBean(Flaky.class);
            AtomicInteger attempts = new AtomicInteger();
            Runnable failing = () -> {
                throw new IllegalStateException("attempt " + attempts.incrementAndGet());
            };
            assertThatThrownBy(() -> job.run(failing)).hasMessage("attempt 3");
            assertThatThrownBy(() -> job.runLater(failing).block()).hasRootCauseMessage("attempt 6");
            job.run(failing);
            job.runLater(failing).block();
            assertThat(attempts).hasValue(6);

            // Other methods of the bean still acquire their lock for each attempt.
            Set<Long> tokens = new HashSet<>();
            job.pay(() -> {
                tokens.add(context.getBean(LockTemplate.class)
                        .lease("order")
                        .orElseThrow()
                        .fencingToken());
                if (tokens.size() < 3) failing.run();
            });
            assertThat(tokens).hasSize(3);
        }
    }

    /** An advisor with an order, as Spring Retry has one. */
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static final class RetryOnce extends DefaultPointcutAdvisor {
        private static final long serialVersionUID = 1L;

        RetryOnce() {
            super(AnnotationMatchingPointcut.forMethodAnnotation(RunOnce.class), (MethodInterceptor) call -> {
                try {
                    return ((ProxyMethodInvocation) call).invocableClone().proceed();
                } catch (IllegalStateException e) {
                    return call.proceed();
                }
            });
            setOrder(0);
        }
    }

    /** Is injected into itself, so Spring proxies it before it is initialized. */
    static class Circular extends Flaky {
        @Autowired
        Circular self;
    }

    @Test
    void allAttemptsRunInABeanWithACircularReference() {
        try (AnnotationConfigApplicationContext context = Beans.with(RetryOnce.class, Circular.class)) {
            AtomicInteger attempts = new AtomicInteger();
            assertThatThrownBy(() -> context.getBean(Circular.class).run(() -> {
                        throw new IllegalStateException("attempt " + attempts.incrementAndGet());
                    }))
                    .hasMessage("attempt 2");
        }
    }

    static class Nightly {
        @RunOnce(value = "nightly", atLeast = "1h")
        public void run(Runnable work) {
            work.run();
        }
    }

    @Test
    void aJobIsSkippedIfItsCallerRepeatsTheAnnotation() {
        AtomicInteger runs = new AtomicInteger();
        try (AnnotationConfigApplicationContext repeated = Beans.with(Nightly.class);
                AnnotationConfigApplicationContext single = Beans.with(Nightly.class)) {
            Nightly job = repeated.getBean(Nightly.class);
            job.run(() -> job.run(runs::incrementAndGet));
            assertThat(runs).hasValue(0);
            single.getBean(Nightly.class).run(runs::incrementAndGet);
            assertThat(runs).hasValue(1);
        }
    }

    interface Job {
        @RunOnce(atLeast = "1h")
        void run(Runnable attempt);
    }

    static class Retried {
        @Retryable(maxRetries = 2, delay = 1)
        public void run(Runnable attempt) {
            attempt.run();
        }
    }

    static class InheritedJob extends Retried implements Job {}

    @Test
    void allAttemptsRunIfOnlyAnInterfaceOfTheSubclassDeclaresTheJob() {
        try (AnnotationConfigApplicationContext context = Beans.with(Retries.class, InheritedJob.class)) {
            AtomicInteger attempts = new AtomicInteger();
            Runnable failing = () -> {
                throw new IllegalStateException("attempt " + attempts.incrementAndGet());
            };
            assertThatThrownBy(() -> context.getBean(Job.class).run(failing)).hasMessage("attempt 3");
            context.getBean(Job.class).run(failing);
            assertThat(attempts).hasValue(3);
        }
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
