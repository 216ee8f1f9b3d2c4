package dev.holdfast.spring;

import java.lang.reflect.Method;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.stereotype.Controller;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Stops a web application whose {@link Idempotent} handlers nothing would guard, as without Spring Boot. It listens to an event
 * because the controllers may be in a child context.
 */
final class IdempotentCheck implements ApplicationListener<ContextRefreshedEvent> {

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        ApplicationContext context = event.getApplicationContext();
        if (!context.containsBean("requestMappingHandlerMapping") || context.containsBean("holdfastIdempotentHandlers"))
            return;
        for (String name : context.getBeanNamesForAnnotation(Controller.class)) {
            Class<?> type = context.getType(name);
            if (type == null) continue;
            for (Method method : ReflectionUtils.getUniqueDeclaredMethods(ClassUtils.getUserClass(type)))
                if (AnnotatedElementUtils.hasAnnotation(method, Idempotent.class))
                    throw new IllegalStateException("@Idempotent on " + method
                            + " would have no effect: it needs Spring Boot's auto-configuration. Without that, use an"
                            + " IdempotencyGuard in the method");
        }
    }
}
