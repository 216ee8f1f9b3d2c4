package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Mutex;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Limits the number of different tag values, because a registry keeps the meters of each value for ever. */
final class CappedTagger implements NameTagger {

    private static final System.Logger LOG = AsyncLog.of(NameTagger.class.getName());

    private final NameTagger tagger;
    private final int maxValues;
    private final String what;
    private final ReentrantLock mutex = new Mutex();
    private final Map<String, String> values = new HashMap<>();
    private boolean full;

    CappedTagger(NameTagger tagger, int maxValues, String what) {
        this.what = what;
        this.tagger = tagger;
        this.maxValues = maxValues;
    }

    @Override
    public String tag(String name) {
        String value = value(name);
        if (value.equals(OTHER)) return OTHER;
        boolean first;
        mutex.lock();
        try {
            String existing = values.get(value);
            if (existing != null) return existing;
            if (values.size() < maxValues) {
                values.put(value, value);
                return value;
            }
            first = !full;
            full = true;
        } finally {
            mutex.unlock();
        }
        if (first)
            LOG.log(
                    Level.WARNING,
                    "{0} {3} have meters of their own; {1} and all further ones are counted as {2}."
                            + " A NameTagger would make fewer groups of them",
                    maxValues,
                    value,
                    OTHER,
                    what);
        return OTHER;
    }

    private String value(String name) {
        try {
            String tag = tagger.tag(name);
            return tag == null || tag.isBlank() ? OTHER : tag;
        } catch (RuntimeException e) {
            LOG.log(Level.DEBUG, "a name tagger failed", e);
            return OTHER;
        }
    }
}
