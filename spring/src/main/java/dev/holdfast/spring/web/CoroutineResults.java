package dev.holdfast.spring.web;

import java.lang.reflect.Method;
import kotlin.coroutines.Continuation;
import kotlinx.coroutines.JobKt;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.reactive.ReactiveFlowKt;
import kotlinx.coroutines.reactor.MonoKt;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.MethodParameter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Adapts a replay to Kotlin's suspending functions and flows. Loaded only for such a handler. */
final class CoroutineResults {

    private CoroutineResults() {}

    /** The type that the advice of a suspending function gets from {@code proceed()}. */
    static Class<?> advisedType(Method method) {
        Class<?> declared = new MethodParameter(method, -1).getParameterType();
        if (Mono.class.isAssignableFrom(declared)) return Mono.class;
        return Flow.class.isAssignableFrom(declared) || Publisher.class.isAssignableFrom(declared)
                ? Flux.class
                : Mono.class;
    }

    /** Admits the caller when it is collected. An adapted publisher would deliver its error even to a cancelled collector. */
    static Object admittingFlow(Runnable admit) {
        Flow<Object> flow = (collector, continuation) -> {
            admit.run();
            JobKt.ensureActive(continuation.getContext());
            throw new HandlerCall.Intercepted();
        };
        return flow;
    }

    /** Passes the result of the advice to the calling coroutine, which would not subscribe to a publisher. */
    @SuppressWarnings("unchecked") // The last argument of a suspending function accepts its result.
    static @Nullable Object toCaller(@Nullable Object result, Method method, Object[] arguments) {
        if (result instanceof Publisher<?> publisher
                && new MethodParameter(method, -1).getParameterType() == Flow.class)
            return ReactiveFlowKt.asFlow(publisher);
        return result instanceof Mono<?> mono
                ? MonoKt.awaitSingleOrNull(mono, (Continuation<Object>) arguments[arguments.length - 1])
                : result;
    }
}
