package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.testing.RedisServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** The start warns of a connection factory that a scope can replace, and of no other proxy. */
@Tag("long")
class ScopedFactoryTest {

    @Configuration(proxyBeanMethods = false)
    static class Scoped {

        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        LettuceConnectionFactory factory() {
            return newFactory();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Proxied {

        @Bean
        LettuceConnectionFactory factory() {
            ProxyFactory proxy = new ProxyFactory(newFactory());
            proxy.setProxyTargetClass(true);
            return (LettuceConnectionFactory) proxy.getProxy();
        }
    }

    @Test
    void aScopedFactoryIsUsedWithOneWarning() {
        assertThat(warningsOf(Scoped.class)).hasSize(1);
    }

    @Test
    void anotherProxyGetsNoWarning() {
        assertThat(warningsOf(Proxied.class)).isEmpty();
    }

    private static LettuceConnectionFactory newFactory() {
        return new LettuceConnectionFactory(
                RedisServer.shared().host(), RedisServer.shared().port());
    }

    private static List<String> warningsOf(Class<?> configuration) {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
                    .withInitializer(
                            context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()))
                    .withUserConfiguration(configuration)
                    .run(context -> assertThat(context.getBean(Holdfast.class)
                                    .counter("starts")
                                    .increment())
                            .isPositive());
            return logs.warnings().stream()
                    .filter(line -> line.contains("@RefreshScope"))
                    .toList();
        }
    }
}
