package dev.holdfast.spring;

import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapterRegistry;

/** Recognizes the containers whose text omits their content, and so is no key. The text of a map or another iterable may be one. */
final class OpaqueContainers {

    /** The text of Spring Data's pages and slices, and of their subclasses. One with its own text may be a key. */
    private static final Pattern PAGE = Pattern.compile("(Page \\p{Nd}+ of|Slice) \\p{Nd}+ containing \\S+ instances");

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

    private static boolean printsAsPage(Object value) {
        return PAGE.matcher(value.toString()).matches();
    }
}
