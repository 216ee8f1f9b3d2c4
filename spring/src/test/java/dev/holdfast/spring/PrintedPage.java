package dev.holdfast.spring;

import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;

/** The classes that a page of the manual prints, compiled as an application would compile them. */
final class PrintedPage extends URLClassLoader {

    private PrintedPage(Path classes) throws IOException {
        super(new URL[] {classes.toUri().toURL()}, PrintedPage.class.getClassLoader());
    }

    /** Compiles each block of the page that declares a class. The page's path is relative to {@code docs}. */
    static PrintedPage compile(String page, Path directory) throws IOException {
        ManualCompiler.compile(directory, ManualCompiler.classesOf(Files.readString(Path.of("../docs", page))));
        return new PrintedPage(directory);
    }
}
