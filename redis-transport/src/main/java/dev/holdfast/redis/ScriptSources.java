package dev.holdfast.redis;

import dev.holdfast.lock.internal.PinnedMap;
import java.util.Map;
import java.util.StringJoiner;

/** Assembles Lua files: with their includes, and without comments and indentation, since servers keep every script in memory. */
final class ScriptSources {

    /** Begins a line that names further files, which come in its place. */
    private static final String INCLUDE = "--+ ";

    /** The assembled files of each anchor, by name. Many scripts include the same ones. */
    private static final ClassValue<Map<String, String>> ASSEMBLED = new ClassValue<>() {
        @Override
        protected Map<String, String> computeValue(Class<?> anchor) {
            return new PinnedMap<>();
        }
    };

    private ScriptSources() {}

    /** Joins files in the package of the anchor, in this order. */
    static String join(Class<?> anchor, String... files) {
        StringJoiner text = new StringJoiner("\n");
        for (String file : files) text.add(assemble(anchor, file));
        return text.toString();
    }

    private static String assemble(Class<?> anchor, String file) {
        String known = ASSEMBLED.get(anchor).get(file);
        if (known != null) return known;
        String source = Resources.read(anchor, file)
                .orElseThrow(() -> new IllegalArgumentException("no script " + file + " beside " + anchor.getName()));
        StringJoiner text = new StringJoiner("\n");
        for (String raw : source.lines().toList()) {
            String line = raw.strip();
            if (line.startsWith(INCLUDE))
                line = join(anchor, line.substring(INCLUDE.length()).split(" "));
            if (!line.isEmpty() && !line.startsWith("--")) text.add(line);
        }
        ASSEMBLED.get(anchor).put(file, text.toString());
        return text.toString();
    }
}
