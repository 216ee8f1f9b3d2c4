package dev.holdfast.lock.testing;

import dev.holdfast.lock.spi.GrantListener;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Puts a store in memory behind a connection, as a server is: it executes a request some time after the call, and answers
 * and messages arrive on threads of the connection.
 */
public final class Remote {

    private final Object store;
    private final Executor server;
    private final Executor replies;
    private final Executor messages;

    private Remote(Object store, Executor server, Executor replies, Executor messages) {
        this.store = store;
        this.server = server;
        this.replies = replies;
        this.messages = messages;
    }

    /**
     * Returns a proxy for the store.
     *
     * @param type the store's interface
     * @param server executes the requests
     * @param replies delivers their answers
     * @param messages delivers what a {@link GrantListener} hears
     */
    public static <S> S store(Class<S> type, S store, Executor server, Executor replies, Executor messages) {
        Remote remote = new Remote(store, server, replies, messages);
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> remote.call(method, arguments)));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns the future to its caller
    private Object call(Method method, Object[] arguments) throws Throwable {
        if (method.getReturnType() == CompletionStage.class) {
            CompletableFuture<Object> answer = new CompletableFuture<>();
            server.execute(() -> pass((CompletionStage<?>) done(method, arguments), answer));
            return answer;
        }
        if (method.getReturnType() == List.class) {
            List<CompletableFuture<Object>> answers = Stream.generate(CompletableFuture::new)
                    .limit(((List<?>) arguments[0]).size())
                    .toList();
            server.execute(() -> {
                List<?> stages = (List<?>) done(method, arguments);
                IntStream.range(0, answers.size())
                        .forEach(i -> pass((CompletionStage<?>) stages.get(i), answers.get(i)));
            });
            return answers;
        }
        if (method.getName().equals("subscribe"))
            return invoke(store, method, new Object[] {arguments[0], overMessages(arguments[1])});
        return invoke(store, method, arguments);
    }

    private Object overMessages(Object listener) {
        return Proxy.newProxyInstance(
                listener.getClass().getClassLoader(),
                new Class<?>[] {GrantListener.class},
                (proxy, method, message) -> {
                    messages.execute(() -> done(listener, method, message));
                    return null;
                });
    }

    private void pass(CompletionStage<?> from, CompletableFuture<Object> to) {
        from.whenComplete((value, failure) -> replies.execute(() -> {
            if (failure == null) to.complete(value);
            else to.completeExceptionally(failure);
        }));
    }

    private Object done(Method method, Object[] arguments) {
        return done(store, method, arguments);
    }

    private static Object done(Object target, Method method, Object[] arguments) {
        try {
            return invoke(target, method, arguments);
        } catch (Error | RuntimeException e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
