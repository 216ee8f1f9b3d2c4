package dev.holdfast.spring.web;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.core.KotlinDetector;
import org.springframework.core.NativeDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.InitBinder;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.method.HandlerMethod;

/**
 * A proxy of a controller for one request: the bean's own advice, and interceptors that know the request. Advice on the bean
 * itself could not find the request, since WebFlux invokes synchronous methods with neither a thread-local nor a context.
 */
final class HandlerProxy {

    /** Advice that decides nothing about the caller, and that a replay must not wait for or be counted by. */
    private static final List<String> SKIPPED_BY_REPLAYS = List.of(
            "dev.holdfast.spring.GuardInterceptor",
            "org.springframework.transaction.",
            "org.springframework.cache.",
            "org.springframework.scheduling.",
            "org.springframework.aop.interceptor.Async",
            "org.springframework.resilience.",
            "org.springframework.retry.");

    /** Spring calls these methods on the proxy too, which has no state of its own. */
    private static final ClassValue<Boolean> SUBCLASSABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !Modifier.isFinal(type.getModifiers())
                    && !type.isSealed()
                    && Stream.of(type.getDeclaredConstructors())
                            .anyMatch(each -> !Modifier.isPrivate(each.getModifiers()))
                    && Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
                            .filter(method -> Stream.of(InitBinder.class, ModelAttribute.class, ExceptionHandler.class)
                                    .anyMatch(annotation -> AnnotatedElementUtils.hasAnnotation(method, annotation)))
                            .allMatch(method -> isOverridable(method, type));
        }
    };

    /** Ends an invocation before the method. An error, so that it passes the application's catch-all blocks and handlers. */
    static final class Intercepted extends Error {

        private static final long serialVersionUID = 1L;

        Intercepted() {
            super("the request is a retry, and its method is not run again", null, false, false);
        }
    }

    private final HandlerMethod handler;
    private final ProxyFactory factory = new ProxyFactory();
    private final List<Advisor> advisors = new ArrayList<>();

    private HandlerProxy(HandlerMethod handler) throws Exception {
        this.handler = handler;
        Object target = handler.getBean();
        factory.setProxyTargetClass(!AopUtils.isJdkDynamicProxy(target));
        if (target instanceof Advised outermost) factory.setInterfaces(outermost.getProxiedInterfaces());
        factory.setPreFiltered(true);
        // Proxies may be nested, as for a request-scoped controller.
        while (target instanceof Advised proxy) {
            advisors.addAll(List.of(proxy.getAdvisors()));
            if (proxy.isExposeProxy()) factory.setExposeProxy(true);
            if (!proxy.isPreFiltered()) factory.setPreFiltered(false);
            target = proxy.getTargetSource().getTarget();
        }
        factory.setTarget(Objects.requireNonNull(target, "the controller's proxy has no target"));
    }

    /**
     * Whether the handler's invocation can be intercepted. If not, no advice can refuse its caller either: a replay is sent at
     * once, and the web stack has to report how the invocation ended.
     */
    static boolean isPossible(HandlerMethod handler) {
        Method method = handler.getMethod();
        if (!isOverridable(method, handler.getBeanType())) return false;
        // Such a method runs after its response is complete.
        if (handler.isVoid()
                && (handler.hasMethodAnnotation(Async.class)
                        || AnnotatedElementUtils.hasAnnotation(handler.getBeanType(), Async.class))) return false;
        if (handler.getBean() instanceof Advised) return true;
        return !NativeDetector.inNativeImage()
                && !KotlinDetector.isSuspendingFunction(method)
                && SUBCLASSABLE.get(handler.getBean().getClass());
    }

    private static boolean isOverridable(Method method, Class<?> type) {
        int modifiers = method.getModifiers();
        return (modifiers & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0
                && ((modifiers & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                        || method.getDeclaringClass().getPackageName().equals(type.getPackageName()));
    }

    /** The same handler, whose invocation is reported to the attempt. */
    static HandlerMethod reportingTo(Attempt attempt, HandlerMethod handler) throws Exception {
        HandlerProxy proxy = new HandlerProxy(handler);
        List<Advisor> advisors = proxy.advisors;
        if (attempt.isRefused())
            advisors.removeIf(advisor -> SKIPPED_BY_REPLAYS.stream().anyMatch(prefix -> isOf(advisor, prefix)));
        // A commit that fails counts as an exception of the method. One of other advice, such as @PostAuthorize, does
        // not.
        for (int i = advisors.size() - 1; i >= 0; i--)
            if (isOf(advisors.get(i), "org.springframework.transaction."))
                advisors.add(i, proxy.advisor(failures(attempt)));
        MethodInterceptor method = failures(attempt);
        advisors.add(proxy.advisor(invocation -> {
            if (!attempt.enter()) throw new Intercepted();
            return method.invoke(invocation);
        }));
        return proxy.build();
    }

    private static MethodInterceptor failures(Attempt attempt) {
        return invocation -> {
            Object result;
            try {
                result = invocation.proceed();
            } catch (Throwable e) {
                attempt.threw();
                throw e;
            }
            Object observed = AsyncResults.observed(result, attempt::enter, failure -> attempt.threw());
            return invocation.getMethod().getReturnType().isInstance(observed) ? observed : result;
        };
    }

    private static boolean isOf(Advisor advisor, String prefix) {
        return advisor.getAdvice().getClass().getName().startsWith(prefix);
    }

    /** Only for the handler's own method. The pointcut matches all, so that each request gets the same proxy class. */
    private Advisor advisor(MethodInterceptor interceptor) {
        Class<?> type = handler.getBeanType();
        Method own = AopUtils.getMostSpecificMethod(handler.getMethod(), type);
        MethodInterceptor filtered = invocation ->
                AopUtils.getMostSpecificMethod(invocation.getMethod(), type).equals(own)
                        ? interceptor.invoke(invocation)
                        : invocation.proceed();
        return new DefaultPointcutAdvisor(filtered);
    }

    private HandlerMethod build() {
        Object bean = handler.getBean();
        // Only a bean that has a Spring proxy anyway may have its undeclared checked exceptions wrapped.
        if (!(bean instanceof Advised)) {
            List<Object> interceptors =
                    advisors.stream().<Object>map(Advisor::getAdvice).toList();
            return new Proxied(handler, TransparentProxy.of(bean, interceptors));
        }
        factory.addAdvisors(advisors);
        return new Proxied(handler, factory.getProxy(handler.getBeanType().getClassLoader()));
    }

    private static final class Proxied extends HandlerMethod {

        Proxied(HandlerMethod handler, Object proxy) {
            super(handler, proxy, false);
        }
    }
}
