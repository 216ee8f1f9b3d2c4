package dev.holdfast.spring.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import org.junit.jupiter.api.Test;
import org.springframework.web.method.HandlerMethod;

class StandInTest {

    /** Otherwise a suspending {@code @ModelAttribute} method that refuses the request would never run. */
    @Test
    void aSuspendingFunctionGetsTheContinuationOfItsCaller() throws Exception {
        Controller target = new Controller();
        HandlerMethod handler = new HandlerMethod(target, Controller.class.getDeclaredMethod("pay"));
        HandlerCall call = new HandlerCall(Attempt.refused(Problem.RUNNING), handler.getMethod(), true);
        Controller proxy = (Controller) new StandIn(handler, call).getBean();
        Caller caller = new Caller();

        assertThat(proxy.check(caller)).isSameAs(IntrinsicsKt.getCOROUTINE_SUSPENDED());
        assertThat(target.suspended).containsExactly(caller);
    }

    static class Controller {

        final List<Continuation<String>> suspended = new ArrayList<>();

        void pay() {}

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
