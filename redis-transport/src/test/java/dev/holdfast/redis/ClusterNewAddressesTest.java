package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClientLibrary.Application;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** All nodes of a cluster return at new addresses, as the pods behind a Kubernetes Service do. */
@Tag("long")
class ClusterNewAddressesTest {

    private static final Script INCREMENT = Script.load(ClusterNewAddressesTest.class, "count.lua");

    private static ClusterServers cluster(String... settings) {
        return ClusterServers.start(1, 0, settings);
    }

    private static void awaitWriteTo(RedisServer node, RedisTransport transport) {
        ScriptRunner runner = new ScriptRunner(transport);
        await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> runner.run(INCREMENT, List.of("calls"), List.of())
                                .toCompletableFuture()
                                .get()
                        != null);
        assertThat(node.command("EXISTS", "calls")).isEqualTo("1");
    }

    @ParameterizedTest
    @EnumSource
    void theSeedLeadsToTheNewNodes(ClientLibrary library) {
        try (ClusterServers before = cluster("--cluster-announce-ip", "127.0.0.1");
                ClusterServers after = cluster("--cluster-announce-ip", "127.0.0.1");
                FaultProxy service = new FaultProxy(before.servers().get(0));
                Application application = library.openCluster(service.uri());
                RedisTransport transport = application.transport()) {
            awaitWriteTo(before.servers().get(0), transport);
            before.servers().get(0).kill();
            service.moveTo(after.servers().get(0));
            awaitWriteTo(after.servers().get(0), transport);
        }
    }

    @Test
    void redissonResolvesTheNameOfANodeAgain() {
        String[] settings = {"--cluster-announce-hostname", "localhost", "--cluster-announce-port", "1"};
        try (ClusterServers before = cluster(settings);
                ClusterServers after = cluster(settings)) {
            AtomicReference<RedisServer> pod =
                    new AtomicReference<>(before.servers().get(0));
            Config config = ClientLibrary.config("redis://localhost:1");
            config.useSingleServer().setDnsMonitoringInterval(-1);
            config.setAddressResolverGroupFactory(
                    (datagrams, sockets, servers) -> resolvingTo(() -> pod.get().address()));
            RedissonClient client = Redisson.create(config);
            try (RedisTransport transport = RedissonTransport.of(client)) {
                awaitWriteTo(pod.get(), transport);
                pod.getAndSet(after.servers().get(0)).kill();
                awaitWriteTo(pod.get(), transport);
            } finally {
                ClientLibrary.end(client);
            }
        }
    }

    private static AddressResolverGroup<InetSocketAddress> resolvingTo(Supplier<InetSocketAddress> target) {
        return new AddressResolverGroup<>() {
            @Override
            protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
                return new AbstractAddressResolver<>(executor, InetSocketAddress.class) {
                    @Override
                    protected boolean doIsResolved(InetSocketAddress address) {
                        return !address.isUnresolved();
                    }

                    @Override
                    protected void doResolve(InetSocketAddress address, Promise<InetSocketAddress> result) {
                        result.setSuccess(target.get());
                    }

                    @Override
                    protected void doResolveAll(InetSocketAddress address, Promise<List<InetSocketAddress>> result) {
                        result.setSuccess(List.of(target.get()));
                    }
                };
            }
        };
    }
}
