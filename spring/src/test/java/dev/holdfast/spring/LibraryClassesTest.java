package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.MethodMatcher;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The starter's matchers accept every class that Spring's transaction pointcut accepts. The classes of the Spring jars serve as
 * beans that others wrote: many of their signatures name an optional library that is absent here. They are not initialized.
 */
@Tag("long")
class LibraryClassesTest {

    @Test
    void noMatcherThrowsForAClassThatSpringAccepts() throws IOException {
        Map<String, Consumer<Class<?>>> matchers = matchers();
        List<Class<?>> classes = genericClasses();
        List<String> failures = new ArrayList<>();
        for (Class<?> type : classes)
            matchers.forEach((name, matcher) -> {
                try {
                    matcher.accept(type);
                } catch (RuntimeException | LinkageError e) {
                    if (springAccepts(type)) failures.add(name + " on " + type.getName() + ": " + e);
                }
            });
        assertThat(classes.size()).as("classes that were checked").isGreaterThan(1000);
        assertThat(failures).isEmpty();
    }

    private static Map<String, Consumer<Class<?>>> matchers() {
        Pointcut guards =
                new GuardedMethods(new GuardReader(new DefaultListableBeanFactory(), new StandardEnvironment()));
        Pointcut reactive = new ComposablePointcut(BeanUtils.instantiateClass(
                ClassUtils.resolveClassName("dev.holdfast.spring.internal.TransactionHook$ReactiveMethods", null),
                MethodMatcher.class));
        Class<?> handlers = ClassUtils.resolveClassName("dev.holdfast.spring.web.Handlers", null);
        return Map.of(
                "guards", type -> AopUtils.canApply(guards, type),
                "reactive methods", type -> AopUtils.canApply(reactive, type),
                "handlers", type -> ReflectionTestUtils.invokeMethod(handlers, "methodsWith", Idempotent.class, type));
    }

    private List<Class<?>> genericClasses() throws IOException {
        List<Class<?>> classes = new ArrayList<>();
        for (Resource file :
                new PathMatchingResourcePatternResolver().getResources("classpath*:org/springframework/**/*.class")) {
            String url = file.getURL().toString();
            String path = url.substring(url.lastIndexOf("!/") + 2, url.length() - ".class".length());
            Class<?> type = load(ClassUtils.convertResourcePathToClassName(path));
            if (type != null) classes.add(type);
        }
        return classes;
    }

    /** Null if the class has no generic supertype, or if it cannot be a bean here. */
    private @Nullable Class<?> load(String name) {
        try {
            Class<?> type = Class.forName(name, false, getClass().getClassLoader());
            if (Modifier.isAbstract(type.getModifiers()) || !hasGenericSupertype(type)) return null;
            ReflectionUtils.getAllDeclaredMethods(type);
            return type;
        } catch (ClassNotFoundException | RuntimeException | LinkageError e) {
            return null;
        }
    }

    private static boolean springAccepts(Class<?> type) {
        BeanFactoryTransactionAttributeSourceAdvisor advisor = new BeanFactoryTransactionAttributeSourceAdvisor();
        advisor.setTransactionAttributeSource(new AnnotationTransactionAttributeSource(false));
        try {
            AopUtils.canApply(advisor, type);
            return true;
        } catch (RuntimeException | LinkageError e) {
            return false;
        }
    }

    private static boolean hasGenericSupertype(Class<?> type) {
        return Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                .anyMatch(each -> each.getTypeParameters().length > 0 || hasGenericSupertype(each));
    }
}
