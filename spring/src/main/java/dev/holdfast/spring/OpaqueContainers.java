package dev.holdfast.spring;

import java.util.concurrent.CompletionStage;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

/** Recognizes the containers whose text omits their content, and so is no key. The text of a map or another iterable may be one. */
final class OpaqueContainers {

    /** By name, because Spring Data is optional. */
    private static final String SPRING_DATA_PAGE = "org\\.springframework\\.data\\.domain\\.(Page|Slice)Impl";

    private OpaqueContainers() {}

    /** {@return whether the value is a stream, a publisher or a page} */
    static boolean include(@Nullable Object value) {
        if (value == null || value instanceof CharSequence || value instanceof Number) return false;
        return value instanceof BaseStream || isPublisher(value) || (value instanceof Iterable && printsAsPage(value));
    }

    /** Spring adapts futures too, but {@link IdentityText} has the better advice for them. */
    private static boolean isPublisher(Object value) {
        return !(value instanceof CompletionStage)
                && ReactiveAdapterRegistry.getSharedInstance().getAdapter(value.getClass()) != null;
    }

    /** A subclass with its own {@code toString()} may be a key. */
    private static boolean printsAsPage(Object value) {
        return ClassUtils.getMethod(value.getClass(), "toString")
                .getDeclaringClass()
                .getName()
                .matches(SPRING_DATA_PAGE);
    }
}
