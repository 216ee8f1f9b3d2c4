package dev.holdfast.spring;

import dev.holdfast.rig.ManualCompiler;
import dev.holdfast.rig.ManualCompiler.Source;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The classes that a page of the manual prints, compiled as an application would compile them. */
final class PrintedPage extends URLClassLoader {

    private PrintedPage(Path classes) throws IOException {
        super(new URL[] {classes.toUri().toURL()}, PrintedPage.class.getClassLoader());
    }

    /** Compiles each block of the page that declares a class. The page's path is relative to {@code docs}. */
    static PrintedPage compile(String page, Path directory) throws IOException {
        return compile(classesOf(page), directory);
    }

    /** Compiles blocks that can come from several pages. */
    static PrintedPage compile(List<Source> sources, Path directory) throws IOException {
        ManualCompiler.compile(directory, sources);
        return new PrintedPage(directory);
    }

    /** Reads a class of {@code examples/recipes}. */
    static Source recipe(String name) throws IOException {
        return new Source(name, Files.readString(Path.of("../examples/recipes", name + ".java")));
    }

    static List<Source> classesOf(String page) throws IOException {
        return ManualCompiler.classesOf(Files.readString(Path.of("../docs", page)));
    }
}
