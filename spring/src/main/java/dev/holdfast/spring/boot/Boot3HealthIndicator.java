package dev.holdfast.spring.boot;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The health indicator of Spring Boot 3, whose interface is in another package than that of Spring Boot 4. By
 * reflection, as no project can be compiled against both.
 */
final class Boot3HealthIndicator implements FactoryBean<Object> {

    static final String TYPE = "org.springframework.boot.actuate.health.HealthIndicator";
    static final String BUILDER = "org.springframework.boot.actuate.health.Health$Builder";

    private final ObjectProvider<HealthCheck> check;

    /** @param check asked at the first use: Spring creates this object early, to see what it makes */
    Boot3HealthIndicator(ObjectProvider<HealthCheck> check) {
        this.check = check;
    }

    @Override
    public Class<?> getObjectType() {
        return type(TYPE);
    }

    @Override
    public Object getObject() {
        Class<?> indicator = type(TYPE);
        return Proxy.newProxyInstance(indicator.getClassLoader(), new Class<?>[] {indicator}, this::invoke);
    }

    @SuppressWarnings("ReferenceEquality") // This implements the equals of a proxy.
    private @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.isDefault()) return InvocationHandler.invokeDefault(proxy, method, arguments);
        if (method.getName().equals("health")) return health();
        return switch (method.getName()) {
            case "equals" -> arguments != null && proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> "health indicator of Holdfast";
        };
    }

    private @Nullable Object health() throws ReflectiveOperationException {
        HealthCheck.Result result = check.getObject().run();
        Object builder = type(BUILDER).getConstructor().newInstance();
        if (result.failure() == null) call(builder, "up");
        else call(builder, "down", Throwable.class, result.failure());
        call(builder, "withDetails", Map.class, result.details());
        return call(builder, "build");
    }

    private static @Nullable Object call(Object builder, String method) {
        return ReflectionUtils.invokeMethod(ClassUtils.getMethod(builder.getClass(), method, new Class<?>[0]), builder);
    }

    private static void call(Object builder, String method, Class<?> parameter, Object argument) {
        ReflectionUtils.invokeMethod(ClassUtils.getMethod(builder.getClass(), method, parameter), builder, argument);
    }

    private static Class<?> type(String name) {
        return ClassUtils.resolveClassName(name, Boot3HealthIndicator.class.getClassLoader());
    }
}
