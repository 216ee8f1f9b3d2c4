package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.counter.redis.RedisCounterStore;
import dev.holdfast.lock.redis.RedisFenceGate;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.redis.RedisMeetingStore;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.NamespacedTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import redis.clients.jedis.DefaultJedisClientConfig;

/** A client that maps its own keys needs a namespace, because Holdfast does not apply the mapping. */
@Timeout(120)
@Tag("long")
class KeyMappingTest {

    private final String uri = RedisServer.shared().uri();
    private @Nullable RedissonClient redisson;

    @AfterEach
    void close() {
        if (redisson != null) ClientLibrary.end(redisson);
    }

    /** By reflection, because the mapper's type differs among the supported versions. */
    private static void setMapper(Object settings, String setter) throws ReflectiveOperationException {
        Optional<Method> method = Stream.of(settings.getClass().getMethods())
                .filter(each -> each.getName().equals(setter))
                .findAny();
        assumeTrue(method.isPresent(), "Jedis has a key prefix from version 8 on");
        Object mapper = Proxy.newProxyInstance(
                KeyMappingTest.class.getClassLoader(),
                method.get().getParameterTypes(),
                (self, called, args) -> args[0]);
        method.get().invoke(settings, mapper);
    }

    private RedisTransport mapped(ClientLibrary library) throws ReflectiveOperationException {
        if (library == ClientLibrary.JEDIS) {
            DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder();
            setMapper(config, "commandKeyArgumentPreProcessor");
            return JedisTransport.connect(uri, config.build());
        }
        if (redisson == null) {
            Config config = ClientLibrary.config(uri);
            setMapper(config.useSingleServer(), "setNameMapper");
            redisson = Redisson.create(config);
        }
        return RedissonTransport.of(redisson);
    }

    @ParameterizedTest
    @EnumSource(names = {"JEDIS", "REDISSON"})
    void everyBuilderRefusesItWithoutANamespace(ClientLibrary library) throws ReflectiveOperationException {
        List<Consumer<RedisTransport>> builders = List.of(
                Holdfast::over,
                transport ->
                        Holdfast.builder(transport).transport(Forwarding::new).connect(),
                RedisLeaseStore::over,
                RedisLeaseStore::owning,
                RedisCounterStore::over,
                RedisMeetingStore::over,
                RedisFenceGate::over);
        for (Consumer<RedisTransport> builder : builders) {
            try (RedisTransport transport = mapped(library)) {
                assertThatThrownBy(() -> builder.accept(transport))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContainingAll("does not apply", "holdfast.namespace", "NamespacedTransport.in");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JEDIS", "REDISSON"})
    void theNamespaceHoldfastKeepsTheDataAndAnyOtherSeparatesIt(ClientLibrary library)
            throws ReflectiveOperationException {
        try (Holdfast plain = Holdfast.connect(uri);
                Holdfast same =
                        Holdfast.builder(mapped(library)).namespace("holdfast").connect();
                Holdfast sameWrapped =
                        Holdfast.over(NamespacedTransport.in("holdfast").apply(mapped(library)));
                Holdfast named =
                        Holdfast.builder(mapped(library)).namespace("staging").connect();
                Holdfast wrapped = Holdfast.builder(mapped(library))
                        .transport(NamespacedTransport.in("test"))
                        .connect()) {
            plain.counter("mapped").increment();
            assertThat(Stream.of(same, sameWrapped, named, wrapped)
                            .map(each -> each.counter("mapped").get()))
                    .containsExactly(1L, 1L, 0L, 0L);
        }
    }

    private static final class Forwarding extends ForwardingTransport {

        Forwarding(RedisTransport delegate) {
            super(delegate);
        }

        @Override
        protected RedisTransport node(RedisTransport node) {
            return new Forwarding(node);
        }
    }
}
