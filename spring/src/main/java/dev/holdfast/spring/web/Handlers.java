package dev.holdfast.spring.web;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.idempotency.IdempotencyGuard;
import dev.holdfast.counter.idempotency.IdempotencyOptions;
import dev.holdfast.lock.spi.Check;
import dev.holdfast.spring.Idempotent;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.ClassUtils;
import org.springframework.web.method.HandlerMethod;

/** Reads the annotations of handlers. At start a wrong one fails, and one without effect is logged. */
final class Handlers implements SmartInitializingSingleton {

    private static final System.Logger LOG = System.getLogger("dev.holdfast.spring");

    private static final Set<String> STREAMS = Set.of(
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    private final ListableBeanFactory beans;
    private final Environment environment;
    private final Supplier<Collection<HandlerMethod>> all;
    private final Map<Method, Optional<Terms>> terms = new ConcurrentHashMap<>();
    private final Set<Method> annotated = ConcurrentHashMap.newKeySet();

    Handlers(ListableBeanFactory beans, Environment environment, Supplier<Collection<HandlerMethod>> all) {
        this.beans = beans;
        this.environment = environment;
        this.all = all;
    }

    /** Empty if the handler is not {@link Idempotent}. */
    Optional<Terms> of(Object handler) {
        if (!(handler instanceof HandlerMethod method)) return Optional.empty();
        return terms.computeIfAbsent(method.getMethod(), absent -> {
            try {
                return Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(absent, Idempotent.class))
                        .map(found -> read(absent, found));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("@Idempotent on " + handler + ": " + e.getMessage(), e);
            }
        });
    }

    /** For a handler that was looked up before. */
    boolean isIdempotent(@Nullable Method method) {
        return method != null && annotated.contains(method);
    }

    /** Whether the application uses the annotation at all. */
    boolean exist() {
        return !annotated.isEmpty();
    }

    private Terms read(Method method, Idempotent found) {
        if (isStream(method))
            throw new IllegalArgumentException(
                    "a response that is written bit by bit cannot be stored. Return it as a whole");
        IdempotencyOptions options = IdempotencyOptions.defaults()
                .withTtl(duration(environment.resolveRequiredPlaceholders(found.keptFor())))
                .withWaitLimit(Duration.ZERO);
        annotated.add(BridgeMethodResolver.findBridgedMethod(method));
        return new Terms(
                found.required(),
                application(),
                new KeyScope(environment.resolveRequiredPlaceholders(found.scope()), beans),
                IdempotencyGuard.on(beans.getBean(Holdfast.class).counters(), Codec.text(), options));
    }

    private String application() {
        for (String property : List.of("holdfast.application", "spring.application.name")) {
            String name = environment.getProperty(property, "");
            if (!name.isBlank()) return name;
        }
        return AutoConfigurationPackages.has(beans)
                ? AutoConfigurationPackages.get(beans).stream()
                        .sorted()
                        .findFirst()
                        .orElse("")
                : "";
    }

    private static boolean isStream(Method method) {
        ResolvableType result = ResolvableType.forMethodReturnType(method);
        for (ResolvableType each : List.of(result, result.getGeneric()))
            for (Class<?> type = each.toClass(); type != null; type = type.getSuperclass())
                if (STREAMS.contains(type.getName())) return true;
        return false;
    }

    private static Duration duration(String text) {
        try {
            Duration duration = DurationFormatterUtils.detectAndParse(text, DurationFormat.Unit.MILLIS);
            return Check.duration("keptFor", duration, Check.MAX_WAIT);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException("keptFor must be a duration such as 24h, not '" + text + "'", e);
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        all.get().forEach(this::of);
        for (String name : beans.getBeanDefinitionNames()) {
            Class<?> type = type(name);
            if (type == null || !AnnotationUtils.isCandidateClass(type, Idempotent.class)) continue;
            for (Method method : MethodIntrospector.selectMethods(ClassUtils.getUserClass(type), Handlers::isAnnotated))
                if (!terms.containsKey(method))
                    LOG.log(
                            Level.WARNING,
                            "@Idempotent on {0} has no effect: the method handles no web requests. Use an IdempotencyGuard.",
                            method);
        }
    }

    private static boolean isAnnotated(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Idempotent.class);
    }

    private @Nullable Class<?> type(String bean) {
        try {
            return beans.getType(bean, false);
        } catch (BeansException | IllegalStateException | LinkageError e) {
            LOG.log(Level.DEBUG, "The type of the bean '" + bean + "' cannot be looked at", e);
            return null;
        }
    }
}
