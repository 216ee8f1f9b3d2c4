package dev.holdfast.lock.internal;

import java.util.Set;

/** What the adapters in this JVM put before the application's lock names. Metrics group by what follows. */
public final class NamePrefixes {

    private static final int CAPACITY = 1024;
    private static final Set<String> PREFIXES = PinnedMap.newSet();

    static {
        PREFIXES.addAll(Set.of("lock:", "locks:", "job-lock:default:"));
    }

    private NamePrefixes() {}

    /** Adds a prefix that ends with a colon. */
    public static void add(String prefix) {
        if (PREFIXES.size() < CAPACITY) PREFIXES.add(prefix);
    }

    /** {@return the length of the name's longest prefix; 0 if it has none} */
    public static int lengthIn(String name) {
        int end = name.lastIndexOf(':') + 1;
        while (end > 0 && !PREFIXES.contains(name.substring(0, end))) end = name.lastIndexOf(':', end - 2) + 1;
        return end;
    }
}
