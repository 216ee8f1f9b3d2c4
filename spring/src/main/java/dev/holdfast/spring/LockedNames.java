package dev.holdfast.spring;

import dev.holdfast.lock.internal.AsyncLog;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;

/**
 * The locks that one name of {@link Locked} stands for. In {@code all}, a name with one collection or array gives a lock for each
 * element. Any other name gives one lock, and a warning if it has a collection. Thread-safe.
 */
final class LockedNames implements Guard.Names {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.spring");

    private final String label;
    private final NameTemplate template;
    private final boolean isInAll;
    private final AtomicBoolean warned = new AtomicBoolean();

    /** @param label the annotation and the method, for messages */
    LockedNames(String label, NameTemplate template, boolean isInAll) {
        this.label = label;
        this.template = template;
        this.isInAll = isInAll;
    }

    @Override
    public List<String> evaluate(@Nullable Object target, @Nullable Object[] arguments) {
        List<@Nullable Object> values = template.values(target, arguments);
        int[] collections = IntStream.range(0, values.size())
                .filter(part -> values.get(part) instanceof Collection || ObjectUtils.isArray(values.get(part)))
                .toArray();
        if (isInAll && collections.length == 1) return perElement(values, collections[0]);
        String name = template.join(values, 0, values.size());
        if (collections.length > 0 && !warned.getAndSet(true)) warn();
        return List.of(name);
    }

    private List<String> perElement(List<@Nullable Object> values, int part) {
        String prefix = template.join(values, 0, part);
        String suffix = template.join(values, part + 1, values.size());
        Object value = values.get(part);
        Collection<?> elements = value instanceof Collection<?> collection
                ? collection
                : Arrays.asList(ObjectUtils.toObjectArray(value));
        List<String> names = new ArrayList<>();
        for (Object element : elements) {
            String name = prefix + template.elementText(part, element) + suffix;
            // No lock has a blank name, and one blank entry must not fail a batch.
            names.add(name.isBlank() ? "[" + name + "]" : name);
        }
        return names;
    }

    private void warn() {
        LOG.log(
                Level.WARNING,
                "{0}: ''{1}'' takes one lock for a whole collection, so it does not exclude calls for the elements. To lock each"
                        + " element, {2}.",
                label,
                template,
                isInAll ? "use only one collection in each name" : "move the name from value to all");
    }
}
