package dev.holdfast.examples.demo.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.examples.demo.Demo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code ./demo} in a JVM of its own, so that it can get a signal. */
record DemoProcess(Process process, Path terminal) implements AutoCloseable {

    /** Returns when the workers are starting. */
    static DemoProcess start(Path folder, String... arguments) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-cp", System.getProperty("java.class.path")));
        command.add(Demo.class.getName());
        command.addAll(List.of(arguments));
        command.add("--out=" + folder);
        Path terminal = Files.createTempFile(folder, "terminal", ".txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(terminal.toFile())
                .start();
        DemoProcess demo = new DemoProcess(process, terminal);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !process.isAlive() || demo.printed().contains("Prometheus targets"));
        return demo;
    }

    String printed() throws IOException {
        return Files.readString(terminal);
    }

    /** The first group of this pattern in what it has printed. */
    String printed(String pattern) throws IOException {
        Matcher found = Pattern.compile(pattern).matcher(printed());
        assertThat(found.find()).as("%s in %s", pattern, printed()).isTrue();
        return found.group(1);
    }

    /** Signals all its processes, as a terminal does. With SIGTERM, because a build in the background ignores SIGINT. */
    void ctrlC() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        children.forEach(ProcessHandle::destroy);
    }

    int awaitExit() throws InterruptedException {
        assertThat(process.waitFor(90, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
