package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.spi.Check;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A map from names to one object per group, such as a set of meters. For a name in frequent use, the lookup neither
 * calls the tagger nor allocates anything. Safe for use by many threads.
 *
 * @param <V> the type of the objects
 */
public final class NameGroups<V> {

    /** The size of the cache of names. When it is full it is cleared, and fills again as names are used. */
    private static final int MOST_NAMES = 4096;

    private final NameTagger tagger;
    private final Function<String, V> create;
    private final ConcurrentHashMap<String, V> byName = new PinnedMap<>();
    private final ConcurrentHashMap<String, V> byTag = new ConcurrentHashMap<>();

    /**
     * Creates an empty map.
     *
     * @param tagger determines the group of a name; must be {@linkplain NameTagger#capped capped}, because groups are
     *     never removed
     * @param create creates the object of a group, once per group
     */
    public NameGroups(NameTagger tagger, Function<String, V> create) {
        this.tagger = Check.notNull("tagger", tagger);
        this.create = Check.notNull("create", create);
    }

    /**
     * {@return the object of this name's group} Created if it does not exist yet.
     *
     * @param name the name of a lock or a counter
     */
    public V of(String name) {
        @Nullable V known = byName.get(name);
        return known != null ? known : find(name);
    }

    /** The object of a group that the tagger has returned. */
    V ofTag(String tag) {
        // Reading takes no monitor. Creating cannot be pinned, because it calls the application's registry.
        @Nullable V known = byTag.get(tag);
        return known != null ? known : byTag.computeIfAbsent(tag, create);
    }

    /** {@return the objects of all groups so far} */
    public Collection<V> all() {
        return List.copyOf(byTag.values());
    }

    /** The number of names in the cache, for tests. */
    int names() {
        return byName.size();
    }

    private V find(String name) {
        V found = ofTag(tagger.tag(name));
        if (byName.size() >= MOST_NAMES) byName.clear();
        byName.put(name, found);
        return found;
    }
}
