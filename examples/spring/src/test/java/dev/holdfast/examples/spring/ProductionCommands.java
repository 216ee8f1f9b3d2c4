package dev.holdfast.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs the shell commands under "Check it" in {@code docs/production.md}, as they are printed. */
final class ProductionCommands {

    private static final String HOLDFAST =
            "holdfast() { \"$JAVA\" -XX:TieredStopAtLevel=1 dev.holdfast.cli.Main \"$@\"; }\n";

    private ProductionCommands() {}

    /** Runs the exports and one subcommand, which must succeed, and returns its output. */
    static String run(Path folder, Map<String, String> variables, String subcommand)
            throws IOException, InterruptedException {
        String page = Files.readString(Path.of("../../docs/production.md"));
        int start = page.indexOf("```sh\n", page.indexOf("## Check it"));
        String script = page.substring(start, page.indexOf("\n```", start))
                .lines()
                .filter(line -> line.startsWith("export ") || line.startsWith("holdfast " + subcommand))
                .collect(Collectors.joining("\n"));
        Path output = folder.resolve(subcommand + ".log");
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", HOLDFAST + script)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(variables);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
        Process shell = builder.start();
        try {
            assertThat(shell.waitFor(3, TimeUnit.MINUTES))
                    .as(subcommand + " ends")
                    .isTrue();
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
        String text = Files.readString(output);
        assertThat(shell.exitValue()).as(text).isZero();
        return text;
    }
}
