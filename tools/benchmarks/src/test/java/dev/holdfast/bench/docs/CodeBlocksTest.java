package dev.holdfast.bench.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every block of Java in the manual compiles. Here, as this module has the libraries that the pages speak of.
 *
 * <p>A block that declares a type is a file, whose package is its own or that of the page. Any other is the body of a
 * method, with {@link #SURROUNDINGS} around it: add there what a reader of your page has in mind. It imports all its
 * types but {@code Holdfast} and those of the JDK.
 */
final class CodeBlocksTest {

    private static final Path TOP = Path.of("../..").toAbsolutePath().normalize();

    /** These have tests of their own, which do more with their code: {@code ReadmeTest}, {@code RacesPageTest} and {@code
     * TestingPageTest}. */
    private static final Set<String> ELSEWHERE = Set.of("README.md", "races.md", "testing.md");

    /** Pages that show the code of an example, which is compiled and run there. */
    private static final Set<String> OF_EXAMPLES = Set.of("demo.md", "frameworks.md", "jobs.md", "kafka.md");

    private static final Pattern JAVA = Pattern.compile("^```java\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);

    private static final Pattern TYPE = Pattern.compile(
            "^(?:(?:public|final|abstract|sealed) )*(?:class|@?interface|record|enum) (\\w+)", Pattern.MULTILINE);

    private static final Pattern IMPORTS = Pattern.compile("(?:import .*\n)*+");

    private static final String SURROUNDINGS = """
            import dev.holdfast.Holdfast;
            import io.micrometer.core.instrument.MeterRegistry;
            import io.micrometer.observation.ObservationRegistry;
            import java.sql.Connection;
            import java.sql.DriverManager;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.concurrent.locks.Lock;
            import org.redisson.api.RedissonClient;
            abstract class %s {
                Holdfast holdfast, america;
                dev.holdfast.lock.DistributedLock lock;
                MeterRegistry registry;
                ObservationRegistry observations;
                Executor executor;
                RedissonClient redisson;
                Runnable work;
                String uri;
                void block() throws Exception {
            %s
                }
            }
            """;

    @TempDir
    Path classes;

    @Test
    void everyBlockCompiles() throws IOException {
        List<JavaFileObject> blocks = new ArrayList<>();
        for (Path page : pages())
            JAVA.matcher(Files.readString(page))
                    .results()
                    .map((MatchResult block) -> source(page, blocks.size(), block.group(1)))
                    .forEach(blocks::add);
        assertThat(blocks).hasSizeGreaterThan(5);
        assertThat(errors(blocks)).isEmpty();
    }

    @Test
    void theAnnotatedMethodOfTheReadmeCompiles() throws IOException {
        String method = JAVA.matcher(Files.readString(TOP.resolve("README.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.startsWith("@"))
                .findFirst()
                .orElseThrow();
        String service = """
                import dev.holdfast.spring.Locked;
                import org.springframework.transaction.annotation.Transactional;
                class Shipping {
                    interface Orders { void ship(long id); }
                    Orders orders;
                """ + method + "}";
        assertThat(errors(List.of(source(Path.of("README.md"), 0, service)))).isEmpty();
    }

    @Test
    void pagesShowTheCodeOfTheirExamples() throws IOException {
        List<String> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(TOP.resolve("examples"))) {
            for (Path file : files.filter(each -> each.toString().matches(".*/src/main/.*\\.java"))
                    .toList()) sources.add(flat(Files.readString(file)));
        }
        for (String page : OF_EXAMPLES) {
            List<String> blocks = JAVA.matcher(
                            Files.readString(TOP.resolve("docs").resolve(page)))
                    .results()
                    .map(block -> flat(block.group(1)))
                    .toList();
            assertThat(blocks)
                    .hasSizeGreaterThan(2)
                    .allSatisfy(block -> assertThat(sources).as(block).anyMatch(source -> source.contains(block)));
        }
    }

    private static String flat(String code) {
        return code.replaceAll("\\s+", " ").strip();
    }

    @Test
    void aBlockThatIsWrongWouldBeFound() {
        Path page = Path.of("page.md");
        assertThat(errors(List.of(source(page, 0, "holdfast.lock(42).acquire();"))))
                .hasSize(1);
        assertThat(errors(List.of(source(page, 2, "LockLease lease = lock.acquire();"))))
                .hasSize(1);
        assertThat(errors(List.of(source(page, 1, "class Mine extends Missing {}"))))
                .hasSize(1);
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(TOP);
                Stream<Path> docs = Files.walk(TOP.resolve("docs"))) {
            return Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !ELSEWHERE.contains(file.getFileName().toString())
                            && !OF_EXAMPLES.contains(file.getFileName().toString()))
                    .sorted()
                    .toList();
        }
    }

    /** The blocks of one page see each other's types. */
    private static JavaFileObject source(Path page, int number, String code) {
        String name = page.getFileName().toString().replaceAll("\\W", "_");
        Matcher type = TYPE.matcher(code);
        boolean isFile = type.find();
        String file = isFile ? type.group(1) : "Block" + number;
        String inPackage = code.startsWith("package ") ? "" : "package " + name + ";\n";
        String text = inPackage + (isFile ? code : surrounded(file, code));
        return new SimpleJavaFileObject(
                URI.create("string:///" + name + "/" + file + ".java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }

    private static String surrounded(String file, String code) {
        String body = IMPORTS.matcher(code).replaceFirst("");
        return code.substring(0, code.length() - body.length()) + SURROUNDINGS.formatted(file, body);
    }

    private List<String> errors(List<JavaFileObject> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        List<String> options =
                List.of("-d", classes.toString(), "-classpath", System.getProperty("java.class.path"), "-proc:none");
        compiler.getTask(null, null, problems, options, null, sources).call();
        return problems.getDiagnostics().stream()
                .filter(problem -> problem.getKind() == Diagnostic.Kind.ERROR)
                .map(Object::toString)
                .toList();
    }
}
