package dev.holdfast.redis.testing;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.opentest4j.TestAbortedException;

/**
 * Repeats the tests of a module that need Redis, those called {@code Redis...} or {@code ...ScriptsTest}, with
 * other servers: with each one in {@code -Dholdfast.images}, which are images or the absolute paths of programs, separated by
 * commas. A module has one such class for each client library, as they may run at the same time. New tests take part automatically.
 *
 * <p>{@code -Dholdfast.matrix.tests=REGEX} selects classes by their names, such as {@code RedisContracts$Lock}. A class whose tests were all
 * skipped is reported as skipped, with the reason of the first.
 */
@Tag("containers")
public abstract class ServerMatrix {

    /** The tested servers of {@code docs/operate/redis.md}, and the oldest supported line of Redis. */
    private static final String IMAGES =
            "redis:6.2,redis:7.0,redis:7.2,redis:7.4,redis:8.6,redis:8.8,valkey/valkey:9.1";

    private final ClientLibrary library;

    protected ServerMatrix(ClientLibrary library) {
        this.library = library;
    }

    @TestFactory
    List<DynamicNode> servers() throws IOException, URISyntaxException {
        List<DynamicNode> servers = new ArrayList<>();
        for (String image : images()) servers.add(on(image));
        return servers;
    }

    /** The servers, as values of {@code holdfast.redis.server}. */
    static List<String> images() {
        return Stream.of(System.getProperty("holdfast.images", IMAGES).split(","))
                .filter(image -> !image.isBlank())
                .map(String::strip)
                .map(image -> (image.startsWith("/") ? RedisServer.PROGRAM : RedisServer.IMAGE) + image)
                .toList();
    }

    private DynamicNode on(String server) throws IOException, URISyntaxException {
        List<DynamicNode> classes = new ArrayList<>();
        for (Class<?> each : testsBeside(getClass())) {
            String name = name(each) + " on " + server + " over " + library;
            classes.add(DynamicTest.dynamicTest(
                    name, () -> run(name, each, library, Map.of("holdfast.redis.server", server))));
        }
        return DynamicContainer.dynamicContainer(server, classes);
    }

    /** The test classes in the same module as this class. */
    static List<Class<?>> testsBeside(Class<?> anchor) throws IOException, URISyntaxException {
        return testsBeside(anchor, "Redis\\w*(Test|Contracts\\$\\w+)|\\w*ScriptsTest");
    }

    /** The name of a test class without its package. */
    static String name(Class<?> test) {
        return test.getName().substring(test.getPackageName().length() + 1);
    }

    /** The test classes with other names. */
    static List<Class<?>> testsBeside(Class<?> anchor, String names) throws IOException, URISyntaxException {
        Path root = Path.of(
                anchor.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (Stream<Path> files = Files.walk(root)) {
            List<Class<?>> tests = new ArrayList<>();
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                if (!name.matches("(" + names + ")\\.class") || name.contains("Architecture")) continue;
                if (!name.matches("(" + System.getProperty("holdfast.matrix.tests", ".*") + ")\\.class")) continue;
                String path = root.relativize(file)
                        .toString()
                        .replace(file.getFileSystem().getSeparator(), ".");
                Class<?> test = load(anchor, path.substring(0, path.length() - ".class".length()));
                if (!test.isInterface()) tests.add(test);
            }
            if (tests.isEmpty()) throw new IllegalStateException("no tests in " + root);
            return tests;
        }
    }

    private static Class<?> load(Class<?> anchor, String name) {
        try {
            return Class.forName(name, false, anchor.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs a test class with these system properties. */
    static void run(
            String name,
            Class<?> test,
            ClientLibrary library,
            Map<String, String> properties,
            PostDiscoveryFilter... filters) {
        Map<String, String> all = new HashMap<>(properties);
        all.put("holdfast.redis.transport", library.name().toLowerCase(Locale.ROOT));
        all.forEach(System::setProperty);
        try {
            judge(name, execute(test, filters));
        } finally {
            all.keySet().forEach(System::clearProperty);
        }
    }

    private static Run execute(Class<?> test, PostDiscoveryFilter... filters) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(test))
                .filters(filters)
                .build();
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        Reasons reasons = new Reasons();
        LauncherFactory.create().execute(request, summary, reasons);
        return new Run(summary.getSummary(), reasons);
    }

    private static void judge(String name, Run run) {
        TestExecutionSummary summary = run.summary();
        System.out.printf(
                "%s: %d passed, %d failed, %d skipped, %d ms%n",
                name,
                summary.getTestsSucceededCount(),
                summary.getTotalFailureCount(),
                summary.getTestsAbortedCount() + summary.getTestsSkippedCount(),
                summary.getTimeFinished() - summary.getTimeStarted());
        summary.getFailures()
                .forEach(each -> System.out.println(
                        "  " + each.getTestIdentifier().getDisplayName() + ": " + each.getException()));
        if (!summary.getFailures().isEmpty()) {
            AssertionError failure =
                    new AssertionError(name + ": " + summary.getFailures().size() + " failed, the first is "
                            + summary.getFailures().get(0).getTestIdentifier().getDisplayName());
            summary.getFailures().forEach(each -> failure.addSuppressed(each.getException()));
            throw failure;
        }
        String first = run.reasons().first();
        if (summary.getTestsSucceededCount() == 0) {
            throw new TestAbortedException(first == null ? "no tests were found" : first);
        }
    }

    private record Run(TestExecutionSummary summary, Reasons reasons) {}
}
