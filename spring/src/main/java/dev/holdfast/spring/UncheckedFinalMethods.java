package dev.holdfast.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.springframework.aop.Advisor;
import org.springframework.aop.MethodMatcher;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ClassUtils;

/**
 * Stops the start if Apache Shiro should check a final method. Shiro's auto-proxy creator can proxy a bean by its interfaces. Ours, which
 * has {@linkplain DisplacedCreator displaced} it, makes a subclass.
 */
final class UncheckedFinalMethods implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof Advised proxy) || !AopUtils.isCglibProxy(bean)) return bean;
        for (Advisor advisor : proxy.getAdvisors())
            if (advisor instanceof MethodMatcher checks
                    && advisor.getClass().getSimpleName().equals("AuthorizationAttributeSourceAdvisor"))
                check(name, AopUtils.getTargetClass(bean), checks);
        return bean;
    }

    private static void check(String name, Class<?> type, MethodMatcher checks) {
        for (Class<?> each : ClassUtils.getAllInterfacesForClass(type))
            for (Method declared : each.getMethods()) {
                Method method = AopUtils.getMostSpecificMethod(declared, type);
                if (Modifier.isFinal(method.getModifiers())
                        && !method.getDeclaringClass().getName().startsWith("org.springframework.")
                        && checks.matches(declared, type))
                    throw new GuardException(GuardCheck.message(
                            name, method, "is final, so Apache Shiro cannot check who calls it. Remove final"));
            }
    }
}
