package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Locks;
import dev.holdfast.redis.Script;
import java.io.File;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application module that requires only {@code dev.holdfast.lock.redis} sees the transports, and loads its own script. */
@Tag("long")
class ModulePathTest {

    private static final String MAIN = """
            package app;

            import dev.holdfast.redis.Script;
            import dev.holdfast.redis.ServerTraits;

            public class Main {
                public static String script() {
                    try {
                        Script.load(Main.class, "missing.lua");
                        return "found a missing file";
                    } catch (IllegalArgumentException expected) {
                        return Script.load(Main.class, "own.lua").text(new ServerTraits("6.2", false, false));
                    }
                }
            }
            """;

    @ParameterizedTest
    @ValueSource(strings = {"opens app to dev.holdfast.lock.redis;", "opens app;", ""})
    void anApplicationModuleLoadsItsOwnScript(String opens, @TempDir Path folder) throws Exception {
        List<Path> modules = new ArrayList<>();
        for (Class<?> type : List.of(Locks.class, Script.class, RedisLeaseStore.class, Nullable.class))
            modules.add(Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI()));
        Path descriptor = Files.writeString(
                folder.resolve("module-info.java"),
                "module app { requires dev.holdfast.lock.redis; exports app; " + opens + " }");
        Path main = Files.writeString(folder.resolve("Main.java"), MAIN);
        Path classes = folder.resolve("classes");
        String path = modules.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        String[] arguments = {"-p", path, "-d", classes.toString(), descriptor.toString(), main.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        Files.writeString(classes.resolve("app/own.lua"), "return {ARGV[1]}");
        modules.add(classes);

        Configuration configuration = ModuleLayer.boot()
                .configuration()
                .resolve(ModuleFinder.of(modules.toArray(Path[]::new)), ModuleFinder.of(), Set.of("app"));
        ClassLoader loader = ModuleLayer.boot()
                .defineModulesWithOneLoader(configuration, ClassLoader.getPlatformClassLoader())
                .findLoader("app");

        assertThat(loader.loadClass("app.Main").getMethod("script").invoke(null))
                .isEqualTo("return {ARGV[1]}");
    }
}
