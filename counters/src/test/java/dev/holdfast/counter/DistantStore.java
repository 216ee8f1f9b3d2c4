package dev.holdfast.counter;

import dev.holdfast.lock.testing.VirtualTime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Delays each request to a store, and each reply, by half a round trip in virtual time. Notifications are not delayed. */
record DistantStore(VirtualTime time, Duration roundTrip) {

    <S> S to(Class<S> type, Object store) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Class<?> result = method.getReturnType();
                    if (result.getSimpleName().endsWith("Store")) return to(result, invoke(store, method, arguments));
                    // A batch is split into single requests.
                    if (result == List.class && method.isDefault())
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    if (result != CompletionStage.class) return invoke(store, method, arguments);
                    CompletableFuture<Object> reply = new CompletableFuture<>();
                    travel(() -> ((CompletionStage<?>) invoke(store, method, arguments))
                            .whenComplete((value, failure) -> travel(() -> {
                                if (failure == null) reply.complete(value);
                                else reply.completeExceptionally(failure);
                            })));
                    return reply;
                }));
    }

    private void travel(Runnable arrival) {
        time.schedule(roundTrip.toNanos() / 2, arrival);
    }

    private static Object invoke(Object store, Method method, Object[] arguments) {
        try {
            return method.invoke(store, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
