package dev.holdfast.redis.testing;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The script files of a module, and checks that apply to all of them. */
public final class ScriptFiles {

    private ScriptFiles() {}

    /**
     * All script files in the same folder as this one.
     *
     * @param anchor a class in the package of the script
     */
    public static List<Path> beside(Class<?> anchor, String script) throws IOException, URISyntaxException {
        URL known = anchor.getResource(script);
        if (known == null) throw new IllegalStateException("no " + script + " beside " + anchor);
        try (Stream<Path> files = Files.list(Path.of(known.toURI()).getParent())) {
            return files.filter(file -> file.toString().endsWith(".lua")).toList();
        }
    }

    /** The comment with which a script begins, without the line that names its parts. */
    public static List<String> header(List<String> lines) {
        return lines.stream()
                .takeWhile(line -> line.startsWith("--"))
                .filter(line -> !line.startsWith("--+ "))
                .toList();
    }

    /**
     * The lines that compute a key. Scripts must be given every key: a cluster requires that, and permissions by key
     * depend on it. Names of channels may be computed, and keys may be mentioned in errors.
     */
    public static List<String> linesThatMakeUpKeys(Path script) throws IOException {
        return Files.readAllLines(script).stream()
                .filter(line -> line.matches("[^-].*'holdfast:.*") && !line.contains("'PUB")
                        || line.matches("[^-].*KEYS\\[[^]]*] *\\.\\..*") && !line.contains("error_reply"))
                .toList();
    }
}
