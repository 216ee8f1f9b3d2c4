package dev.holdfast.redis;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleReader;
import java.lang.module.ResolvedModule;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads the text files beside a class, on the class path and on the module path. */
final class Resources {

    private Resources() {}

    /** Returns the file's UTF-8 text, or nothing if there is no such file. */
    static Optional<String> read(Class<?> anchor, String file) {
        try (InputStream in = anchor.getResourceAsStream(file)) {
            return in == null ? readFromModule(anchor, file) : Optional.of(text(in));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read script " + file, e);
        }
    }

    /** Applications open their package to dev.holdfast.lock.redis, which hides its resources from this module. */
    private static Optional<String> readFromModule(Class<?> anchor, String file) throws IOException {
        Module module = anchor.getModule();
        Optional<ResolvedModule> resolved = Optional.ofNullable(module.getLayer())
                .flatMap(layer -> layer.configuration().findModule(module.getName()));
        if (resolved.isEmpty()) return Optional.empty();
        String name = file.startsWith("/")
                ? file.substring(1)
                : anchor.getPackageName().replace('.', '/') + "/" + file;
        try (ModuleReader reader = resolved.get().reference().open();
                InputStream in = reader.open(name).orElse(null)) {
            return in == null ? Optional.empty() : Optional.of(text(in));
        }
    }

    private static String text(InputStream in) throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
}
