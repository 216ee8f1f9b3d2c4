package dev.holdfast.cli;

import dev.holdfast.cli.text.ManualPage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code holdfast manual}. */
@Command(name = "manual", header = "Print the manual page.", description = "%nTo read it: holdfast manual | man -l -%n")
final class ManualCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        ListCommand.output(spec).print(ManualPage.of(Main.commandLine()) + details());
        return 0;
    }

    /** The sections that are too long for {@code --help}, in roff. */
    private static String details() throws IOException {
        try (InputStream in = Objects.requireNonNull(ManualCommand.class.getResourceAsStream("manual-details.man"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
