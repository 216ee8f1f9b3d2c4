package dev.holdfast.spring.web;

import dev.holdfast.lock.internal.AsyncLog;
import java.lang.System.Logger.Level;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.aspectj.AspectJAfterAdvice;
import org.springframework.aop.aspectj.AspectJPrecedenceInformation;

/**
 * Treats {@code @After} as a {@code finally} block during one replay: it runs only in an aspect whose before or around advice ran.
 * That is decided on the way out, because pointcuts may depend on arguments, and in XML the after advice may enclose the rest.
 */
final class AspectCleanup {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.spring");
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    private final Set<String> enteredAspects = ConcurrentHashMap.newKeySet();

    static boolean isCleanup(Advice advice) {
        // The interface first, because the class needs AspectJ, which is optional.
        return advice instanceof AspectJPrecedenceInformation && advice instanceof AspectJAfterAdvice;
    }

    /** Wraps the interceptor that runs the advice. The result has no other role, such as after-returning advice. */
    MethodInterceptor wrap(Advice advice, MethodInterceptor interceptor) {
        if (isCleanup(advice)) return ifEntered(((AspectJPrecedenceInformation) advice).getAspectName(), interceptor);
        return invocation -> {
            if (advice instanceof AspectJPrecedenceInformation aspect) enteredAspects.add(aspect.getAspectName());
            return interceptor.invoke(invocation);
        };
    }

    private MethodInterceptor ifEntered(String aspect, MethodInterceptor after) {
        return invocation -> {
            try {
                return invocation.proceed();
            } finally {
                if (enteredAspects.contains(aspect)) cleanUp(aspect, after, invocation);
            }
        };
    }

    /** The advice may rely on what a replay skips. Its exception must replace neither the stored response nor a refusal. */
    private static void cleanUp(String aspect, MethodInterceptor after, MethodInvocation invocation) throws Throwable {
        try {
            after.invoke(new Completed(invocation));
        } catch (Exception e) {
            if (REPORTED.add(aspect))
                LOG.log(
                        Level.WARNING,
                        "@After advice of aspect " + aspect + " threw "
                                + e.getClass().getName()
                                + " on an @Idempotent replay, so its cleanup may be incomplete. It must not rely on the method,"
                                + " @AfterReturning or @AfterThrowing, which a replay skips. Logged once for each aspect");
        }
    }

    /** An invocation that has already proceeded. */
    private record Completed(MethodInvocation invocation) implements MethodInvocation {

        @Override
        public @Nullable Object proceed() {
            return null;
        }

        @Override
        public Method getMethod() {
            return invocation.getMethod();
        }

        @Override
        public @Nullable Object[] getArguments() {
            return invocation.getArguments();
        }

        @Override
        public @Nullable Object getThis() {
            return invocation.getThis();
        }

        @Override
        public AccessibleObject getStaticPart() {
            return invocation.getStaticPart();
        }
    }
}
