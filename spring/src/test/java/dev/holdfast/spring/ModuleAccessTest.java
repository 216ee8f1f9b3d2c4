package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The automatic modules use only packages that are exported to them. For the other modules, javac checks that. */
class ModuleAccessTest {

    @Test
    void theStarterUsesOnlyWhatIsExportedToIt() throws IOException {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        assertThat(ToolProvider.findFirst("jdeps")
                        .orElseThrow()
                        .run(writer, writer, "-verbose:package", "target/classes"))
                .isZero();
        assertExportedTo("dev.holdfast.spring", matches("->\\s+(\\S+)", output.toString()));
    }

    /** That module is built later, so this reads its sources. */
    @Test
    void theKotlinModuleUsesOnlyWhatIsExportedToIt() throws IOException {
        Set<String> used = new HashSet<>();
        try (Stream<Path> files = Files.walk(Path.of("../kotlin/src/main/kotlin"))) {
            for (Path file : files.filter(Files::isRegularFile).toList())
                used.addAll(matches("(dev\\.holdfast[a-z0-9.]*)\\.[A-Z*]", Files.readString(file)));
        }
        assertExportedTo("dev.holdfast.kotlin", used);
    }

    private static Set<String> matches(String pattern, String text) {
        Set<String> found = new HashSet<>();
        Pattern.compile(pattern).matcher(text).results().forEach(match -> found.add(match.group(1)));
        return found;
    }

    private static void assertExportedTo(String module, Set<String> used) throws IOException {
        Set<String> encapsulated = new HashSet<>();
        Set<String> exported = new HashSet<>();
        for (ModuleDescriptor descriptor : namedModules()) {
            encapsulated.addAll(descriptor.packages());
            for (ModuleDescriptor.Exports exports : descriptor.exports())
                if (!exports.isQualified() || exports.targets().contains(module)) exported.add(exports.source());
        }
        assertThat(used)
                .contains("dev.holdfast.lock")
                // A descriptor in a directory does not list its packages.
                .filteredOn(name -> name.startsWith("dev.holdfast") || encapsulated.contains(name))
                .filteredOn(name -> !name.startsWith(module) && !exported.contains(name))
                .as("packages that are not exported to " + module)
                .isEmpty();
    }

    private static List<ModuleDescriptor> namedModules() throws IOException {
        List<ModuleDescriptor> modules = new ArrayList<>();
        ModuleFinder.ofSystem().findAll().forEach(module -> modules.add(module.descriptor()));
        for (URL url : Collections.list(ModuleAccessTest.class.getClassLoader().getResources("module-info.class")))
            try (InputStream in = url.openStream()) {
                modules.add(ModuleDescriptor.read(in));
            }
        return modules;
    }
}
