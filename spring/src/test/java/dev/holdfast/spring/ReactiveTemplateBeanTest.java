package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.spring.boot.HoldfastAutoConfiguration;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/** The starter's {@link ReactiveLockTemplate} bean keeps no application from starting. */
@Tag("long")
class ReactiveTemplateBeanTest {

    private final AtomicInteger connected = new AtomicInteger();
    private final ApplicationContextRunner empty =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class));
    private final ApplicationContextRunner oneClient =
            empty.withBean("east", Holdfast.class, this::connect, bean -> bean.setLazyInit(true));

    private Holdfast connect() {
        connected.incrementAndGet();
        return Holdfast.inMemory();
    }

    /** The starter's blocking template needs a single client at startup, so these applications have their own. */
    private static ApplicationContextRunner withOwnLockTemplate(ApplicationContextRunner application) {
        return application.withBean(
                LockTemplate.class, () -> new LockTemplate(Holdfast.inMemory()), bean -> bean.setLazyInit(true));
    }

    private static Duration lease(ReactiveLockTemplate locks) {
        return locks.mono("a", lease -> Mono.just(lease.remaining())).block();
    }

    @Test
    void theTemplateUsesTheStartersClientAndTheLeaseProperty() {
        empty.withPropertyValues("holdfast.uri=" + RedisServer.shared().uri(), "holdfast.lease=10m")
                .run(context -> assertThat(lease(context.getBean(ReactiveLockTemplate.class)))
                        .isGreaterThan(Duration.ofSeconds(30)));
    }

    @Test
    void theApplicationsTemplateReplacesItAndGetsTheLeaseProperty() {
        oneClient
                .withBean("own", ReactiveLockTemplate.class)
                .withPropertyValues("holdfast.lease=10m")
                .run(context -> {
                    assertThat(context.getBeanNamesForType(ReactiveLockTemplate.class))
                            .containsExactly("own");
                    assertThat(lease(context.getBean(ReactiveLockTemplate.class)))
                            .isGreaterThan(Duration.ofSeconds(30));
                });
    }

    @Test
    void anotherBeanMayHaveTheObviousName() {
        oneClient
                .withBean("reactiveLockTemplate", String.class, () -> "own")
                .run(context -> assertThat(context).hasSingleBean(ReactiveLockTemplate.class));
    }

    @Test
    void aLazyClientIsNotConnectedAtStartup() {
        withOwnLockTemplate(oneClient).run(context -> {
            assertThat(connected).hasValue(0);
            assertThat(lease(context.getBean(ReactiveLockTemplate.class))).isPositive();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withTwoClientsThereIsATemplateOnlyForAPrimaryOne(boolean primary) {
        withOwnLockTemplate(oneClient)
                .withBean("west", Holdfast.class, this::connect, bean -> bean.setPrimary(primary))
                .run(context -> assertThat(context.getBeansOfType(ReactiveLockTemplate.class))
                        .hasSize(primary ? 1 : 0));
    }

    /** A {@code FilteredClassLoader} would hide Reactor from the conditions only, and not from the linker. */
    @Test
    void anApplicationWithoutReactorStartsAndLocks() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            File file = new File(entry);
            if (!file.getName().matches(".*(reactor|reactive|lettuce|redisson|r2dbc|webflux|rxjava).*"))
                path.add(file.toURI().toURL());
        }
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(ClassUtils.isPresent(Mono.class.getName(), loader)).isFalse();
            Thread.currentThread().setContextClassLoader(loader);
            BeanUtils.instantiateClass(loader.loadClass(WithoutReactor.class.getName()), Runnable.class)
                    .run();
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    static final class WithoutReactor implements Runnable {
        @Override
        public void run() {
            try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
                context.registerBean(Holdfast.class, () -> Holdfast.inMemory());
                context.register(HoldfastAutoConfiguration.class);
                context.refresh();
                boolean held = context.getBean(LockTemplate.class).call("a", Lease::isHeld);
                assertThat(held).isTrue();
                assertThat(context.getBeanNamesForType(ReactiveLockTemplate.class))
                        .isEmpty();
            }
        }
    }
}
