package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.micrometer.CounterMeters;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Occupancy;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.lock.micrometer.MeterOptions;
import dev.holdfast.redis.testing.RedisServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A customizer's meters replace the starter's on the same registry. Every other listener is added. */
@Tag("long")
class CustomizerMetersTest {

    private static final MeterOptions CUSTOM = MeterOptions.defaults().withTagger(name -> "custom");

    private final RedisServer server = RedisServer.shared();
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final AtomicInteger opened = new AtomicInteger();

    private LockListener listener() {
        return new LockListener() {
            @Override
            public void opened(Occupancy occupancy) {
                opened.incrementAndGet();
            }
        };
    }

    private void runWithMetersOn(MeterRegistry target) {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(HoldfastMetricsAutoConfiguration.class, HoldfastAutoConfiguration.class))
                .withPropertyValues("holdfast.uri=" + server.uri())
                .withBean(MeterRegistry.class, () -> registry)
                .withBean(LockListener.class, this::listener)
                .withBean(
                        HoldfastCustomizer.class,
                        () -> builder -> builder.listener(
                                        LockMeters.on(target, CUSTOM).andThen(listener()))
                                .listener(CounterMeters.on(target, CUSTOM)))
                .run(context -> {
                    context.getBean(Holdfast.class).lock("order:1").acquire().close();
                    context.getBean(Holdfast.class).counter("order:1").increment();
                });
        assertThat(opened).hasValue(2);
    }

    private static void assertOnlyGroup(MeterRegistry registry, String group) {
        for (String name : List.of("holdfast.lock.arrivals", "holdfast.counter.command"))
            assertThat(registry.get(name).meters())
                    .extracting(meter -> meter.getId().getTag("group"))
                    .containsOnly(group);
    }

    @Test
    void metersOnTheSameRegistryReplaceTheStarters() {
        runWithMetersOn(registry);
        assertOnlyGroup(registry, "custom");
    }

    @Test
    void metersOnAnotherRegistryAreAdded() {
        MeterRegistry other = new SimpleMeterRegistry();
        runWithMetersOn(other);
        assertOnlyGroup(registry, "order");
        assertOnlyGroup(other, "custom");
    }
}
