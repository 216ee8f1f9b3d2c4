package dev.holdfast.rig;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles the manual's Java code against the class path of the running test. An instance keeps the jars open between
 * compilations, and is not thread-safe.
 */
public final class ManualCompiler implements AutoCloseable {

    private static final Pattern JAVA = Pattern.compile("^```java\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern CLASS = Pattern.compile("^(?:public )?class (\\w+)", Pattern.MULTILINE);

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);

    /** A source file. Its name has no extension. */
    public record Source(String name, String code) {}

    /** Returns the Java blocks of a page that declare a class, each named after its first class. */
    public static List<Source> classesOf(String markdown) {
        return JAVA.matcher(markdown)
                .results()
                .map(block -> block.group(1))
                .flatMap(code -> CLASS.matcher(code).results().limit(1).map(type -> new Source(type.group(1), code)))
                .toList();
    }

    /** Compiles one file into the directory. The caller closes the loader. */
    public static URLClassLoader load(Path directory, String name, String code) throws IOException {
        return load(directory, List.of(new Source(name, code)));
    }

    /** Compiles the files into the directory. The caller closes the loader. */
    public static URLClassLoader load(Path directory, List<Source> sources) throws IOException {
        compile(directory, sources);
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, ManualCompiler.class.getClassLoader());
    }

    /** Compiles the files into the directory, or throws an {@link AssertionError} with the compiler's errors. */
    public static void compile(Path directory, List<Source> sources) throws IOException {
        try (ManualCompiler compiler = new ManualCompiler()) {
            // Quotes each line, because a line number in generated code does not lead to the page.
            List<String> errors = compiler.errors(directory, sources, Object::toString);
            if (!errors.isEmpty()) throw new AssertionError("cannot compile:\n" + String.join("\n", errors));
        }
    }

    /** Compiles the files into the directory, and returns each error as {@code LINE: MESSAGE}. */
    public List<String> errors(Path directory, List<Source> sources) {
        return errors(directory, sources, error -> error.getLineNumber() + ": " + error.getMessage(Locale.ROOT));
    }

    private List<String> errors(Path directory, List<Source> sources, Function<Diagnostic<?>, String> format) {
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        // Spring's expressions need the names of parameters.
        List<String> options = List.of(
                "-d", directory.toString(), "-cp", System.getProperty("java.class.path"), "-proc:none", "-parameters");
        List<JavaFileObject> units = sources.stream().map(ManualCompiler::file).toList();
        boolean compiled =
                compiler.getTask(null, files, problems, options, null, units).call();
        List<String> errors = problems.getDiagnostics().stream()
                .filter(problem -> problem.getKind() == Diagnostic.Kind.ERROR)
                .map(format)
                .toList();
        if (!compiled && errors.isEmpty()) throw new IllegalStateException("the compiler failed without a diagnostic");
        return errors;
    }

    private static JavaFileObject file(Source source) {
        return new SimpleJavaFileObject(
                URI.create("string:///" + source.name() + ".java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source.code();
            }
        };
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
