package dev.holdfast.spring.web;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.CallbackFilter;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A subclass proxy that, unlike those of Spring AOP, does not wrap undeclared checked exceptions. */
final class TransparentProxy {

    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();

    /** An index into the callbacks. Finalizers, and the methods that only {@code Object} declares, are not forwarded. */
    private static final CallbackFilter CALLBACK =
            method -> method.getDeclaringClass() == Object.class || AopUtils.isFinalizeMethod(method) ? 1 : 0;

    private static final ClassValue<Class<?>> SUBCLASS = new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> type) {
            Enhancer enhancer = new Enhancer();
            enhancer.setSuperclass(type);
            enhancer.setCallbackTypes(new Class<?>[] {MethodInterceptor.class, NoOp.class});
            enhancer.setCallbackFilter(CALLBACK);
            return enhancer.createClass();
        }
    };

    private TransparentProxy() {}

    /** The interceptors are those of AOP Alliance, outermost first. */
    static Object of(Object target, List<Object> interceptors) {
        MethodInterceptor forward = (proxy, method, arguments, unused) ->
                new Call(proxy, target, method, arguments, interceptors).proceed();
        Factory proxy = (Factory) OBJENESIS.newInstance(SUBCLASS.get(ClassUtils.getUserClass(target)));
        proxy.setCallbacks(new Callback[] {forward, NoOp.INSTANCE});
        return proxy;
    }

    private static final class Call extends ReflectiveMethodInvocation {

        Call(Object proxy, Object target, Method method, Object[] arguments, List<Object> interceptors) {
            super(proxy, target, method, arguments, target.getClass(), interceptors);
        }

        /** Spring's own would turn a suspending function of Kotlin into a {@code Mono}, to which nobody subscribes. */
        @Override
        protected @Nullable Object invokeJoinpoint() throws Throwable {
            ReflectionUtils.makeAccessible(method);
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }
    }
}
