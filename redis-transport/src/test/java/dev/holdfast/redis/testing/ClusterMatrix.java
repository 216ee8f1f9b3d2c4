package dev.holdfast.redis.testing;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Runs the contracts that a module binds in {@code Redis...Contracts} and {@code Redis...Test} on a cluster as well, over each
 * client library; contracts that wait for whole leases run only over Lettuce. New contracts take part automatically.
 *
 * <p>{@code -Dholdfast.matrix.tests=REGEX} selects classes by their names.
 */
@Tag("topology")
public abstract class ClusterMatrix {

    /** Without those that run the same contracts once more, on a writer or on the last permit. */
    private static final String BOUND = "Redis\\w*Test|Redis(Counter)?Contracts\\$\\w+";

    @TestFactory
    List<DynamicNode> contracts() throws IOException, URISyntaxException {
        List<DynamicNode> libraries = new ArrayList<>();
        for (ClientLibrary library : ClientLibrary.values()) libraries.add(over(library));
        return libraries;
    }

    private DynamicNode over(ClientLibrary library) throws IOException, URISyntaxException {
        return DynamicContainer.dynamicContainer(
                "over " + library, contracts(getClass(), "a cluster", SharedRedis.CLUSTER, library));
    }

    /** The contracts that are bound in the package of a class, on the Redis of this topology. */
    static List<DynamicNode> contracts(Class<?> anchor, String place, String topology, ClientLibrary library)
            throws IOException, URISyntaxException {
        List<DynamicNode> classes = new ArrayList<>();
        for (Class<?> each : ServerMatrix.testsBeside(anchor, BOUND)) {
            if (!each.getSuperclass().getPackageName().endsWith(".contract") || !isRun(each, library)) continue;
            String name = ServerMatrix.name(each) + " on " + place + " over " + library;
            classes.add(DynamicTest.dynamicTest(
                    name,
                    () -> ServerMatrix.run(
                            name, each, library, Map.of(SharedRedis.TOPOLOGY, topology), inherited(each))));
        }
        return classes;
    }

    /** Excludes tests with their own servers, and slow tests over the second library. */
    private static boolean isRun(Class<?> test, ClientLibrary library) {
        Set<String> tags =
                Stream.of(test.getAnnotationsByType(Tag.class)).map(Tag::value).collect(Collectors.toSet());
        return !tags.contains("topology") && (library == ClientLibrary.LETTUCE || !tags.contains("slow"));
    }

    /** Excludes tests that a class adds to its contract: they inspect a single server. */
    static PostDiscoveryFilter inherited(Class<?> test) {
        List<String> added =
                Stream.of(test.getDeclaredMethods()).map(Method::getName).toList();
        return descriptor -> FilterResult.includedIf(descriptor
                .getSource()
                .filter(source -> source instanceof MethodSource method && added.contains(method.getMethodName()))
                .isEmpty());
    }
}
