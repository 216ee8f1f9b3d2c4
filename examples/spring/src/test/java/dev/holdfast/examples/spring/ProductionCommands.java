package dev.holdfast.examples.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Gives the manual's commands to a shell, as they are printed. */
final class ProductionCommands {

    private static final String HOLDFAST =
            "holdfast() { \"$JAVA\" -XX:TieredStopAtLevel=1 dev.holdfast.cli.Main \"$@\"; }\n";

    private ProductionCommands() {}

    /** The arguments that {@code redis-cli} gets when this command is typed behind it in a shell. */
    static List<String> arguments(Path folder, String command) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> arguments;
        try (BufferedReader output = shell.inputReader(UTF_8)) {
            arguments = output.lines().toList();
        }
        assertThat(arguments)
                .as("what a shell leaves of: " + command)
                .containsExactly(command.replace("'", "").split(" ", -1));
        return arguments;
    }

    /**
     * Runs the exports and one subcommand under "Check it" in {@code docs/operate/production.md}. The subcommand must
     * succeed. Returns its output.
     */
    static String run(Path folder, Map<String, String> variables, String subcommand)
            throws IOException, InterruptedException {
        String page = Files.readString(Path.of("../../docs/operate/production.md"));
        int start = page.indexOf("```sh\n", page.indexOf("### Check it"));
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
