package dev.holdfast.redis.redisson;

import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Function;
import org.redisson.connection.AddressResolverGroupFactory;

/** Resolves every host name of a Redisson client to a loopback address, without a query. */
final class FakeDns implements AddressResolverGroupFactory {

    enum State {
        IPV4,
        IPV6,
        FAILS,
        HANGS
    }

    volatile State state = State.IPV4;

    @Override
    public AddressResolverGroup<InetSocketAddress> create(
            Class<? extends DatagramChannel> datagrams,
            Class<? extends SocketChannel> sockets,
            DnsServerAddressStreamProvider servers) {
        return new AddressResolverGroup<>() {
            @Override
            protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
                return new InetNameResolver(executor) {
                    @Override
                    protected void doResolve(String host, Promise<InetAddress> promise) {
                        reply(host, promise, address -> address);
                    }

                    @Override
                    protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
                        reply(host, promise, List::of);
                    }
                }.asAddressResolver();
            }
        };
    }

    private <T> void reply(String host, Promise<T> promise, Function<InetAddress, T> form) {
        State now = state;
        if (now == State.FAILS) promise.setFailure(new UnknownHostException(host));
        else if (now != State.HANGS)
            promise.setSuccess(form.apply(now == State.IPV4 ? NetUtil.LOCALHOST4 : NetUtil.LOCALHOST6));
    }
}
