package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.spring.HoldfastMethods;
import dev.holdfast.spring.Idempotent;
import dev.holdfast.spring.LockTemplate;
import dev.holdfast.spring.Locked;
import dev.holdfast.spring.Permits;
import dev.holdfast.spring.RunOnce;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.config.EnableWebFlux;

/** {@code holdfast.lease} is the default lease of all annotations and of the template. */
@Tag("long")
final class LeasePropertyTest {

    private static final Duration DEFAULT = Duration.ofSeconds(30);

    private final ApplicationContextRunner withBoot = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
            .withPropertyValues("holdfast.uri=" + RedisServer.shared().uri())
            .withBean(Work.class);

    private final ApplicationContextRunner withoutBoot = new ApplicationContextRunner()
            .withUserConfiguration(PlainSpring.class)
            .withBean(Work.class);

    @Configuration(proxyBeanMethods = false)
    @Import(HoldfastMethods.class)
    static class PlainSpring {

        @Bean
        Holdfast holdfast() {
            return Holdfast.inMemory();
        }

        @Bean
        LockTemplate locks(Holdfast holdfast) {
            return new LockTemplate(holdfast);
        }
    }

    static class Work {

        @Locked("locked")
        public Duration locked(Supplier<Duration> work) {
            return work.get();
        }

        @Locked(all = {"first", "second"})
        public Duration several(Supplier<Duration> work) {
            return work.get();
        }

        @Locked(value = "own", lease = "20m")
        public Duration withItsOwnLease(Supplier<Duration> work) {
            return work.get();
        }

        @Permits(name = "permits", limit = 2)
        public Duration permitted(Supplier<Duration> work) {
            return work.get();
        }

        @RunOnce(value = "job", atLeast = "1ms")
        public Duration job(Supplier<Duration> work) {
            return work.get();
        }
    }

    private static Supplier<Duration> ttl(ApplicationContext context, Kind kind, String name) {
        return () -> context.getBean(Holdfast.class)
                .inspector()
                .holders(kind, name)
                .get(0)
                .remaining();
    }

    private static List<Duration> defaultTtls(ApplicationContext context) {
        Work work = context.getBean(Work.class);
        return List.of(
                work.locked(ttl(context, Kind.LOCK, "locked")),
                work.several(ttl(context, Kind.LOCK, "second")),
                work.permitted(ttl(context, Kind.SEMAPHORE, "permits")),
                work.job(ttl(context, Kind.LOCK, "job")),
                context.getBean(LockTemplate.class)
                        .call("block", lease -> ttl(context, Kind.LOCK, "block").get()));
    }

    @Test
    void itAppliesWhereverNoLeaseIsGiven() {
        for (ApplicationContextRunner application : List.of(withBoot, withoutBoot))
            application.withPropertyValues("holdfast.lease=1h").run(context -> {
                assertThat(defaultTtls(context))
                        .allSatisfy(ttl -> assertThat(ttl).isBetween(Duration.ofMinutes(40), Duration.ofMinutes(61)));
                assertThat(context.getBean(Work.class).withItsOwnLease(ttl(context, Kind.LOCK, "own")))
                        .isBetween(Duration.ofMinutes(10), Duration.ofMinutes(21));
            });
    }

    @Test
    void unsetOrEmptyItChangesNothing() {
        for (ApplicationContextRunner application :
                List.of(withoutBoot, withBoot.withPropertyValues("holdfast.lease=")))
            application.run(context -> assertThat(defaultTtls(context))
                    .allSatisfy(ttl -> assertThat(ttl).isPositive().isLessThanOrEqualTo(DEFAULT.plusSeconds(1))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"120", "99ms", "25h", "-5s"})
    void anInvalidValueFailsStartupAndIsNamed(String value) {
        String message = "holdfast.lease must be a duration with a unit, such as 90s, from 100ms to 24h, not '" + value;
        withBoot.withPropertyValues("holdfast.lease=" + value)
                .run(context -> assertThat(context).getFailure().hasMessageContaining(message));
        withoutBoot
                .withPropertyValues("holdfast.lease=" + value)
                .run(context -> assertThat(context).getFailure().hasMessageContaining(message));
    }

    @Test
    void aMockOfTheTemplateSeesNoCall() {
        LockTemplate template = mock(LockTemplate.class);
        withBoot.withPropertyValues("holdfast.lease=1h")
                .withBean(LockTemplate.class, () -> template)
                .run(context -> verifyNoInteractions(context.getBean(LockTemplate.class)));
    }

    @RestController
    @EnableWebFlux
    static class Payments {

        private final RedisServer server;

        Payments(RedisServer server) {
            this.server = server;
        }

        /** The claim is the server's only key. */
        @PostMapping("/pay")
        @Idempotent
        public String pay() {
            return server.command("EVAL", "return redis.call('PTTL', redis.call('RANDOMKEY'))", "0");
        }
    }

    private static Duration ttlOfAClaim(String... properties) throws ClassNotFoundException {
        Class<?> idempotent = ClassUtils.forName("dev.holdfast.spring.web.IdempotentAutoConfiguration", null);
        String[] millis = new String[1];
        try (RedisServer server = RedisServer.start()) {
            new ReactiveWebApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class, idempotent))
                    .withPropertyValues("holdfast.uri=" + server.uri())
                    .withPropertyValues(properties)
                    .withBean(Payments.class, server)
                    .run(context -> millis[0] = WebTestClient.bindToApplicationContext(context)
                            .configureClient()
                            .responseTimeout(Duration.ofMinutes(1))
                            .build()
                            .post()
                            .uri("/pay")
                            .header("Idempotency-Key", "first")
                            .exchange()
                            .expectBody(String.class)
                            .returnResult()
                            .getResponseBody());
        }
        // The key of a claim outlives its lease by 48 h.
        return Duration.ofMillis(Long.parseLong(millis[0])).minusHours(48);
    }

    @Test
    void itIsTheLeaseOfAnIdempotentRequest() throws ClassNotFoundException {
        assertThat(ttlOfAClaim("holdfast.lease=1h")).isBetween(Duration.ofMinutes(40), Duration.ofMinutes(61));
        assertThat(ttlOfAClaim()).isPositive().isLessThanOrEqualTo(DEFAULT.plusSeconds(1));
    }
}
