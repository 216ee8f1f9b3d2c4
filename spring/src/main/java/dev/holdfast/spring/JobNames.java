package dev.holdfast.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * The names of jobs that have none of their own: that of the method, and that of the bean too where several beans have the
 * method. The application's name is not part of it: some give each instance another one, and each would run the job then.
 */
final class JobNames {

    private final ConfigurableListableBeanFactory beans;

    JobNames(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /**
     * The name of a job.
     *
     * @param method its class and name
     * @param job the object that it belongs to
     */
    @SuppressWarnings("ReferenceEquality") // Two beans of one class can be equal.
    String of(String method, @Nullable Object job) {
        String own = null;
        int others = 0;
        for (String name : beans.getSingletonNames()) {
            Object bean = target(beans.getSingleton(name));
            if (bean == null || job == null || bean.getClass() != job.getClass()) continue;
            if (bean == job) own = name;
            else others++;
        }
        return own == null || others == 0 ? method : method + '@' + own;
    }

    private static @Nullable Object target(@Nullable Object bean) {
        Object target = bean;
        for (Object next = bean; next != null; next = AopProxyUtils.getSingletonTarget(next)) target = next;
        return target;
    }
}
