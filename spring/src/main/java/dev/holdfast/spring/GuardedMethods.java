package dev.holdfast.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.MethodClassKey;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Knows which methods have an annotation of this package, and what it asks for.
 *
 * <p>Whether a method has one is known from its class alone, as proxies are also made where the application is only
 * built. What the annotation asks for may depend on the configuration; {@link GuardCheck} reads that at start.
 */
final class GuardedMethods extends StaticMethodMatcherPointcut {

    private static final List<Class<? extends Annotation>> ANNOTATIONS =
            List.of(RunOnce.class, Locked.class, Permits.class, RateLimited.class);

    private final GuardReader reader;
    private final Map<Class<?>, Set<Method>> annotated = new ConcurrentHashMap<>();
    private final Map<MethodClassKey, Guards> guards = new ConcurrentHashMap<>();

    GuardedMethods(GuardReader reader) {
        this.reader = reader;
        setClassFilter(type -> !in(type).isEmpty());
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return in(type).contains(specific(method, type));
    }

    /**
     * The guards of a method; none if it has no such annotation.
     *
     * @param method as it is called, perhaps by an interface
     * @param type the class of the object that is called
     * @throws IllegalStateException if an annotation cannot mean anything
     */
    Guards of(Method method, Class<?> type) {
        Class<?> user = ClassUtils.getUserClass(type);
        return guards.computeIfAbsent(new MethodClassKey(method, user), called -> {
            Method specific = specific(method, user);
            return in(user).contains(specific) ? reader.read(specific, user) : Guards.NONE;
        });
    }

    /** The methods with an annotation, also those that no proxy can intercept. */
    Set<Method> in(Class<?> type) {
        return annotated.computeIfAbsent(ClassUtils.getUserClass(type), GuardedMethods::find);
    }

    private static Set<Method> find(Class<?> type) {
        try {
            return AnnotationUtils.isCandidateClass(type, ANNOTATIONS)
                    ? Set.copyOf(MethodIntrospector.selectMethods(type, GuardedMethods::isAnnotated))
                    : Set.of();
        } catch (IllegalStateException | LinkageError e) {
            // A method's signature names a class of an absent library. Spring cannot proxy such a class either.
            return Set.of();
        }
    }

    private static boolean isAnnotated(Method method) {
        MergedAnnotations found = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return ANNOTATIONS.stream().anyMatch(found::isPresent);
    }

    /**
     * The method that runs, for one that is called by an interface, perhaps a generic one. A JDK proxy, such as the client
     * of an HTTP interface, has the annotations on its interfaces.
     */
    Method specific(Method method, Class<?> type) {
        if (!Proxy.isProxyClass(type)) return AopUtils.getMostSpecificMethod(method, type);
        for (Class<?> each : ClassUtils.getAllInterfacesForClass(type)) {
            Method specific = AopUtils.getMostSpecificMethod(method, each);
            if (in(type).contains(specific)) return specific;
        }
        return method;
    }
}
