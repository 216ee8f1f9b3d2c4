package dev.holdfast.redis.redisson;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.UnaryOperator;
import org.redisson.config.SentinelServersConfig;
import org.redisson.misc.RedisURI;

/** Sets a {@code NatMapper} by reflection, because Redisson 3 and 4 have that type in different packages. */
final class NatMappers {

    private NatMappers() {}

    static void mapAddresses(SentinelServersConfig servers, UnaryOperator<RedisURI> mapper)
            throws ReflectiveOperationException {
        for (Method setter : SentinelServersConfig.class.getMethods())
            if (setter.getName().equals("setNatMapper"))
                setter.invoke(
                        servers,
                        Proxy.newProxyInstance(
                                SentinelServersConfig.class.getClassLoader(),
                                setter.getParameterTypes(),
                                (proxy, method, arguments) -> mapper.apply((RedisURI) arguments[0])));
    }
}
