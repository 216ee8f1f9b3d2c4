package dev.holdfast.counter.contract;

import dev.holdfast.counter.spi.CounterStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** What lies between a client and its store: each request can be held back, lost, answered late, or not at all. */
@FunctionalInterface
public interface Wire {

    /** A request, which can be made of any store. */
    interface Request extends Function<CounterStore, CompletionStage<?>> {}

    /**
     * Passes a request on, or does not.
     *
     * @param operation the name of the store's method
     * @param request the request
     * @return the answer as the client gets it
     */
    CompletionStage<?> pass(String operation, Request request);

    /** The client has closed its store. */
    default void close() {}

    /** The store as seen over this wire. */
    default CounterStore store() {
        return proxy(CounterStore.class, store -> store, this);
    }

    @SuppressWarnings("ReferenceEquality") // This implements the equals of a proxy.
    private static <T> T proxy(Class<T> type, Function<CounterStore, ?> part, Wire wire) {
        Object proxy = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            Function<CounterStore, ?> call = store -> call(method, part.apply(store), args);
            Class<?> result = method.getReturnType();
            if (result == CompletionStage.class)
                return wire.pass(method.getName(), store -> (CompletionStage<?>) call.apply(store));
            if (result.getPackageName().equals(CounterStore.class.getPackageName())) return proxy(result, call, wire);
            if (method.getName().equals("close")) wire.close();
            return switch (method.getName()) {
                case "toString" -> "a wire";
                case "equals" -> self == args[0];
                case "hashCode" -> System.identityHashCode(self);
                default -> null;
            };
        });
        return type.cast(proxy);
    }

    private static Object call(Method method, Object target, Object[] args) {
        try {
            method.setAccessible(true);
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException unchecked) throw unchecked;
            throw new AssertionError(e.getCause());
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }
}
