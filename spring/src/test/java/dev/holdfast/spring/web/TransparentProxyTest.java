package dev.holdfast.spring.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import org.junit.jupiter.api.Test;

class TransparentProxyTest {

    /** Otherwise a suspending {@code @ModelAttribute} method that refuses the request would never run. */
    @Test
    void aSuspendingFunctionGetsTheContinuationOfItsCaller() {
        Controller target = new Controller();
        Controller proxy = (Controller) TransparentProxy.of(target, List.of());
        Caller caller = new Caller();

        assertThat(proxy.check(caller)).isSameAs(IntrinsicsKt.getCOROUTINE_SUSPENDED());
        assertThat(target.suspended).containsExactly(caller);
    }

    static class Controller {

        final List<Continuation<String>> suspended = new ArrayList<>();

        /** As Kotlin compiles {@code suspend fun check(): String}. */
        Object check(Continuation<String> caller) {
            suspended.add(caller);
            return IntrinsicsKt.getCOROUTINE_SUSPENDED();
        }
    }

    private static final class Caller implements Continuation<String> {

        @Override
        public CoroutineContext getContext() {
            return EmptyCoroutineContext.INSTANCE;
        }

        @Override
        public void resumeWith(Object result) {}
    }
}
