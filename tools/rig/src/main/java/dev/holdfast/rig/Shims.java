package dev.holdfast.rig;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Compiles the C libraries that servers load in front of their libc. */
final class Shims {

    private Shims() {}

    /** Compiles the resource NAME.c, and returns the library in this folder. */
    static Path compile(String name, Path folder) throws IOException {
        Path source = folder.resolve(name + ".c");
        try (InputStream in = Objects.requireNonNull(Shims.class.getResourceAsStream(name + ".c"))) {
            Files.copy(in, source);
        }
        Path shim = folder.resolve(name + ".so");
        Path output = folder.resolve("output");
        Process compiler = new ProcessBuilder(
                        compiler(), "-O1", "-shared", "-fPIC", "-o", shim.toString(), source.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (compiler.onExit().orTimeout(60, TimeUnit.SECONDS).join().exitValue() != 0)
            throw new IOException("the C compiler failed: " + Files.readString(output));
        return shim;
    }

    private static String compiler() throws IOException {
        String[] folders = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator);
        return Stream.of("cc", "gcc")
                .flatMap(name -> Stream.of(folders).map(folder -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElseThrow(() -> new IOException("no cc or gcc is on the PATH"));
    }
}
