package dev.holdfast.spring;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Results whose work goes on after the method has returned, when nothing is held any more. */
final class LateWork {

    /** Called or completed by Spring, or by whoever asks for the value. */
    private static final Set<String> LATE = Set.of(
            "java.util.concurrent.Callable",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    /** By name, because Spring Boot is optional. */
    private static final Set<String> RUNNERS =
            Set.of("org.springframework.boot.ApplicationRunner", "org.springframework.boot.CommandLineRunner");

    /** Deeper ones do not matter: nobody unpacks so many. */
    private static final int DEEPEST = 4;

    private LateWork() {}

    /**
     * The part of a declared result that does its work later; null if there is none. What completes by itself, such as a
     * {@link CompletionStage} or a reactive type, is waited for, unless it is within another object.
     */
    static @Nullable Class<?> in(ResolvableType result) {
        return isAwaited(result.toClass()) ? inside(result, 0) : find(result, 0);
    }

    private static @Nullable Class<?> find(ResolvableType type, int depth) {
        return isLate(type.toClass()) ? type.toClass() : inside(type, depth);
    }

    private static @Nullable Class<?> inside(ResolvableType type, int depth) {
        if (depth == DEEPEST) return null;
        for (ResolvableType generic : type.getGenerics()) {
            Class<?> late = find(generic, depth + 1);
            if (late != null) return late;
        }
        return null;
    }

    private static boolean isAwaited(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type) || reactive(type) != null;
    }

    /** Null if the type is no reactive one. */
    static @Nullable ReactiveAdapter reactive(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type)
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
    }

    /** Whether nobody waits for such an object, when a method returns it within another one or without declaring it. */
    static boolean isLate(Class<?> type) {
        if (isAwaited(type) || Future.class.isAssignableFrom(type)) return true;
        for (Class<?> each = type; each != null; each = each.getSuperclass())
            if (LATE.contains(each.getName())) return true;
        return List.of(ClassUtils.getAllInterfacesForClass(type)).stream()
                .anyMatch(each -> LATE.contains(each.getName()));
    }

    /** Whether the caller must get the method's own future, and so can complete it before its work has ended. */
    static boolean isCustomFuture(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type) && !type.isAssignableFrom(CompletableFuture.class);
    }

    /** Whether such a result may do a part of the work later: a function, or a stream that reads as it goes on. */
    static boolean mayBeIn(Class<?> type) {
        return type == Runnable.class
                || type.getPackageName().equals("java.util.function")
                || BaseStream.class.isAssignableFrom(type);
    }

    /** False for a class that implements a runner: the work to guard may be its creation. */
    static boolean isRunner(Class<?> type) {
        return RUNNERS.contains(type.getName());
    }
}
