package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.spring.boot.HoldfastAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.Ordered;
import org.springframework.core.OverridingClassLoader;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Adding the starter does not disturb an application that uses none of its annotations. */
class BystanderTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
            .withBean(Holdfast.class, Holdfast::inMemory);

    @Test
    void theTemplateKeepsItsNameUnlessTheApplicationUsesIt() {
        application.run(
                context -> assertThat(context).getBeanNames(LockTemplate.class).containsExactly("lockTemplate"));
        for (boolean overriding : List.of(false, true))
            application
                    .withAllowBeanDefinitionOverriding(overriding)
                    .withBean("lockTemplate", String.class, () -> "its own")
                    .run(context -> assertThat(context)
                            .hasSingleBean(LockTemplate.class)
                            .getBean("lockTemplate")
                            .isEqualTo("its own"));
    }

    private static void assertRefusesACommitAfterALoss(ApplicationContext context) {
        TransactionTemplate transaction = new TransactionTemplate(context.getBean(Transactions.class));
        Holdfast holdfast = context.getBean(Holdfast.class);
        assertThatThrownBy(() -> context.getBean(LockTemplate.class)
                        .run(
                                "stock",
                                () -> transaction.executeWithoutResult(
                                        status -> holdfast.inspector().forceRelease(Kind.LOCK, "stock", "a test"))))
                .isInstanceOf(LeaseLostException.class);
    }

    @Test
    void anImmutableListOfTransactionListenersStaysInEffectBesideTheCommitCheck() {
        List<String> events = new ArrayList<>();
        TransactionExecutionListener own = new TransactionExecutionListener() {
            @Override
            public void beforeBegin(TransactionExecution transaction) {
                events.add("begin");
            }
        };
        Transactions manager = new Transactions();
        manager.setTransactionExecutionListeners(List.of(own));
        application
                .withBean(Transactions.class, () -> manager)
                .withBean("own", TransactionExecutionListener.class, () -> own)
                .run(context -> {
                    assertThat(context.getBean(TransactionExecutionListener.class))
                            .isSameAs(own);
                    assertRefusesACommitAfterALoss(context);
                    assertThat(events).containsExactly("begin");
                });
    }

    /** Needs the transaction manager before ordinary post-processors exist, as a security realm may. */
    static final class Early implements BeanPostProcessor, Ordered, BeanFactoryAware {
        @Override
        public void setBeanFactory(BeanFactory beans) {
            beans.getBean(PlatformTransactionManager.class);
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    @Test
    void aTransactionManagerThatIsCreatedEarlyGetsTheCommitCheck() {
        application
                .withBean(Early.class)
                .withBean(Transactions.class)
                .run(BystanderTest::assertRefusesACommitAfterALoss);
    }

    @Configuration(proxyBeanMethods = false)
    static class Tenants {
        @Bean
        @Scope(value = "tenant", proxyMode = ScopedProxyMode.INTERFACES)
        AbstractPlatformTransactionManager transactionManager() {
            return new Transactions();
        }
    }

    @Test
    void aScopedTransactionManagerIsNotCreatedAtStartup() {
        application
                .withUserConfiguration(Tenants.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void twoMeterRegistriesNeedNoPrimaryOne() throws ClassNotFoundException {
        application
                .withConfiguration(AutoConfigurations.of(
                        Class.forName("dev.holdfast.spring.boot.HoldfastMetricsAutoConfiguration")))
                .withBean("public", MeterRegistry.class, SimpleMeterRegistry::new)
                .withBean("private", MeterRegistry.class, SimpleMeterRegistry::new)
                .run(context -> assertThat(context).hasNotFailed());
    }

    /** Has a method for a library that the application may lack. */
    public static final class Exporter {
        public void export(MeterRegistry optional) {}
    }

    @Test
    void anObjectWhoseMethodsNameAnAbsentClassIsLeftAlone() throws ReflectiveOperationException {
        ClassLoader without = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.equals(MeterRegistry.class.getName())) throw new ClassNotFoundException(name);
                return super.loadClass(name, resolve);
            }
        };
        Object exporter =
                without.loadClass(Exporter.class.getName()).getConstructor().newInstance();
        application
                .withInitializer(context -> context.getBeanFactory().registerSingleton("exporter", exporter))
                .run(context -> assertThat(context).hasNotFailed());
    }
}
