package dev.holdfast;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Quarkus runs static initializers while it builds a native image. All processes of that image would then share the build machine's
 * random ids, clock readings and host name, unless the jar's {@code native-image.properties} defers the class.
 */
@Tag("long")
class NativeImageTest {

    private static final List<String> MODULES =
            List.of("lock-core", "redis-transport", "lock-redis", "counters", "holdfast");

    private static final String OPTION = "--initialize-at-run-time=";

    private static final Pattern READS_THE_PROCESS = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.System\\.(nanoTime|currentTimeMillis|getenv)",
            "java\\.lang\\.management\\.RuntimeMXBean\\.\\w+",
            "java\\.util\\.Date\\.<init>",
            "java\\.time\\.\\w+\\.(now|instant|millis)",
            "dev\\.holdfast\\.lock\\.spi\\.TimeSource\\.(nanos|wallMillis)",
            "java\\.lang\\.Math\\.random",
            "java\\.util\\.UUID\\.randomUUID",
            "java\\.net\\.InetAddress\\.getLocalHost",
            "java\\.lang\\.ProcessHandle\\.current"));

    @Test
    void eachJarDefersExactlyItsClassesWithStateOfOneProcess() throws IOException {
        JavaClasses all = new ClassFileImporter()
                .importPaths(MODULES.stream().map(NativeImageTest::classesOf).toList());
        for (String module : MODULES) {
            Set<String> found = all.stream()
                    .filter(type ->
                            Path.of(type.getSource().orElseThrow().getUri()).startsWith(classesOf(module)))
                    .filter(type -> hasStaticGenerator(type) || initializerReadsTheProcess(type, new HashSet<>()))
                    .map(JavaClass::getName)
                    .collect(toSet());

            assertThat(deferredIn(module)).as(module).containsExactlyInAnyOrderElementsOf(found);
        }
    }

    private static Path classesOf(String module) {
        return Path.of("..", module, "target", "classes").toAbsolutePath().normalize();
    }

    private static List<String> deferredIn(String module) throws IOException {
        String artifact = module.equals("holdfast") ? module : "holdfast-" + module;
        Path file = classesOf(module)
                .resolve("META-INF/native-image/dev.holdfast/" + artifact + "/native-image.properties");
        if (!Files.exists(file)) return List.of();
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        }
        String arguments = properties.getProperty("Args");
        assertThat(arguments).startsWith(OPTION);
        return List.of(arguments.substring(OPTION.length()).split(",", -1));
    }

    private static boolean hasStaticGenerator(JavaClass type) {
        return type.getFields().stream()
                .anyMatch(field -> field.getModifiers().contains(JavaModifier.STATIC)
                        && field.getRawType().isAssignableTo(RandomGenerator.class));
    }

    private static boolean initializerReadsTheProcess(JavaClass type, Set<JavaCodeUnit> visited) {
        return type.getStaticInitializer()
                .filter(initializer -> readsTheProcess(initializer, visited))
                .isPresent();
    }

    /** Follows Holdfast's own calls, and the static initializers that they trigger. A lambda's body runs later. */
    private static boolean readsTheProcess(JavaCodeUnit code, Set<JavaCodeUnit> visited) {
        if (!visited.add(code)) return false;
        Set<JavaAccess<?>> accesses = new HashSet<>(code.getCallsFromSelf());
        accesses.addAll(code.getFieldAccesses());
        return accesses.stream()
                .filter(access -> !access.isDeclaredInLambda())
                .anyMatch(access -> readsTheProcess(access, visited));
    }

    private static boolean readsTheProcess(JavaAccess<?> access, Set<JavaCodeUnit> visited) {
        JavaClass owner = access.getTargetOwner();
        if (owner.isAssignableTo(RandomGenerator.class)) return true;
        if (READS_THE_PROCESS.matcher(owner.getName() + "." + access.getName()).matches()) return true;
        if (!owner.getName().startsWith("dev.holdfast.")) return false;
        if (initializerReadsTheProcess(owner, visited)) return true;
        return access.getTarget() instanceof CodeUnitAccessTarget target
                && target.resolveMember()
                        .filter(callee -> readsTheProcess(callee, visited))
                        .isPresent();
    }
}
