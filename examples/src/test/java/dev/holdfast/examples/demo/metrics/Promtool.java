package dev.holdfast.examples.demo.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.FoundServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.opentest4j.TestAbortedException;

/** Prometheus' own checks. */
final class Promtool {

    private Promtool() {}

    /** Finds or fetches it. Without one the test is skipped, or fails if {@code -Dholdfast.promtool.required=true}. */
    static Path find() {
        try {
            return FoundServer.promtool().path();
        } catch (UncheckedIOException none) {
            if (Boolean.getBoolean("holdfast.promtool.required")) throw none;
            System.out.println("skipped: " + none.getMessage());
            throw new TestAbortedException(none.getMessage());
        }
    }

    /** Fails with what it says if it finds anything; the test is skipped where there is no promtool. */
    static void isContent(Path directory, String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(find().toString()));
        command.addAll(Arrays.asList(arguments.split(" ")));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        assertThat(said).contains("SUCCESS");
    }
}
