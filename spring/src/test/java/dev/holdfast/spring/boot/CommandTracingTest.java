package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LockLease;
import dev.holdfast.redis.testing.RedisServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.test.simple.SimpleSpan;
import io.micrometer.tracing.test.simple.SimpleTracer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.observation.LettuceObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Which commands Spring Boot's observation of Lettuce sees. */
@Tag("long")
final class CommandTracingTest {

    private final RedisServer server = RedisServer.shared();

    private ApplicationContextRunner observedBy(ObservationHandler<?> handler) {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(handler);
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DataRedisAutoConfiguration.class,
                        LettuceObservationAutoConfiguration.class,
                        HoldfastMetricsAutoConfiguration.class,
                        HoldfastAutoConfiguration.class))
                .withPropertyValues(
                        "spring.data.redis.host=" + server.host(), "spring.data.redis.port=" + server.port())
                .withBean(ObservationRegistry.class, () -> registry);
    }

    private static void useHoldfast(ApplicationContext context) throws InterruptedException {
        Holdfast holdfast = context.getBean(Holdfast.class);
        try (LockLease lease = holdfast.lock("order").acquire()) {
            lease.renew();
            holdfast.counter("orders").increment();
            holdfast.latch("ready", 1).countDown("first");
        }
    }

    private static List<String> names(SimpleTracer tracer) {
        return tracer.getSpans().stream().map(SimpleSpan::getName).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withATracerOnlyWaitsHoldsAndTheApplicationsCommandsAreSpans(boolean failFast) {
        SimpleTracer tracer = new SimpleTracer();
        observedBy(new DefaultTracingObservationHandler(tracer))
                .withBean(Tracer.class, () -> tracer)
                .withPropertyValues("holdfast.fail-fast=" + failFast, "holdfast.patience=1m")
                .run(context -> {
                    useHoldfast(context);
                    await().untilAsserted(() ->
                            assertThat(names(tracer)).containsExactlyInAnyOrder("acquire order", "hold order"));
                    context.getBean(StringRedisTemplate.class).opsForValue().increment("views");
                    await().untilAsserted(() -> assertThat(names(tracer)).contains("incr"));
                });
    }

    @Configuration(proxyBeanMethods = false)
    static class TracerWithLocks {

        static final SimpleTracer TRACER = new SimpleTracer();

        @Bean
        Tracer tracer(Holdfast holdfast) {
            return TRACER;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Holdfast.class, Tracer.class})
    void aTracerMayDependOnHoldfast(Class<?> createdFirst) {
        SimpleTracer tracer = TracerWithLocks.TRACER;
        tracer.getSpans().clear();
        observedBy(new DefaultTracingObservationHandler(tracer))
                .withUserConfiguration(TracerWithLocks.class)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    assertThat(context.getBean(createdFirst)).isNotNull();
                    assertThat(context.getBean(Tracer.class)).isSameAs(tracer);
                    useHoldfast(context);
                    await().untilAsserted(() ->
                            assertThat(names(tracer)).containsExactlyInAnyOrder("acquire order", "hold order"));
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutATracerLettucesMetersCountOurCommands(boolean hasNoopTracer) {
        MeterRegistry meters = new SimpleMeterRegistry();
        ApplicationContextRunner application =
                observedBy(DefaultMeterObservationHandler.builder(meters).build());
        (hasNoopTracer ? application.withBean(Tracer.class, () -> Tracer.NOOP) : application).run(context -> {
            useHoldfast(context);
            await().untilAsserted(() -> assertThat(meters.find("lettuce")
                            .tag("db.operation", "EVALSHA")
                            .timers())
                    .anyMatch(timer -> timer.count() > 0));
        });
    }
}
