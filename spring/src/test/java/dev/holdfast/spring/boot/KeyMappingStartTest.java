package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.rig.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.NameMapper;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import redis.clients.jedis.util.PrefixedKeyArgumentPreProcessor;

/** A client that maps its keys stops a start without a namespace, even if that start does not wait for Redis. */
@Tag("long")
class KeyMappingStartTest {

    private final int unusedPort = Ports.free();

    private final ApplicationContextRunner withoutRedis = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
            .withPropertyValues("holdfast.fail-fast=false", "holdfast.client=client");

    private static void assertNeedsANamespace(ApplicationContextRunner application, String setting) {
        application.run(context ->
                assertThat(context).getFailure().rootCause().hasMessageContainingAll(setting, "holdfast.namespace"));
        application
                .withPropertyValues("holdfast.namespace=holdfast")
                .run(context -> assertThat(context).hasSingleBean(Holdfast.class));
    }

    @Test
    void redissonWithANameMapper() {
        Config config = new Config().setLazyInitialization(true).setNettyThreads(1);
        config.useSingleServer().setAddress("redis://127.0.0.1:" + unusedPort).setRetryAttempts(0);
        config.setNameMapper(new NameMapper() {
            @Override
            public String map(String name) {
                return "test:" + name;
            }

            @Override
            public String unmap(String name) {
                return name.substring("test:".length());
            }
        });
        assertNeedsANamespace(
                withoutRedis.withBean(
                        "client",
                        RedissonClient.class,
                        () -> Redisson.create(config),
                        definition -> definition.setDestroyMethodName("shutdown")),
                "NameMapper");
    }

    @Test
    void jedisWithAKeyPrefix() {
        JedisClientConfiguration settings = JedisClientConfiguration.builder()
                .customizeClientConfig(
                        config -> config.commandKeyArgumentPreProcessor(new PrefixedKeyArgumentPreProcessor("test:")))
                .build();
        assertNeedsANamespace(
                withoutRedis.withBean(
                        "client",
                        JedisConnectionFactory.class,
                        () -> new JedisConnectionFactory(
                                new RedisStandaloneConfiguration("127.0.0.1", unusedPort), settings)),
                "commandKeyArgumentPreProcessor");
    }
}
