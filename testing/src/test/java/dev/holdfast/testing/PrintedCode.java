package dev.holdfast.testing;

import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Compiles the classes that a page of the manual prints. */
final class PrintedCode {

    private PrintedCode() {}

    /** The text of a page, by its path below {@code docs}. */
    static String page(String path) throws IOException {
        return Files.readString(Path.of("../docs", path));
    }

    /** Compiles these classes of the page into the directory. The caller closes the loader. */
    static URLClassLoader compile(String page, Path directory, String... types) throws IOException {
        return ManualCompiler.load(
                directory,
                ManualCompiler.classesOf(page).stream()
                        .filter(source -> List.of(types).contains(source.name()))
                        .toList());
    }
}
