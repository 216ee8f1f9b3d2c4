package dev.holdfast.examples.common;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.Callable;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base of the commands of {@code ./demo}: output, progress, and messages for invalid options. */
@Command(
        mixinStandardHelpOptions = true,
        versionProvider = DemoVersion.class,
        sortOptions = false,
        usageHelpAutoWidth = true,
        descriptionHeading = "%n",
        exitCodeListHeading = "%nExit codes:%n")
public abstract class DemoCommand implements Callable<Integer> {

    @Spec
    @Nullable
    private CommandSpec spec;

    /** Rejects a value that is not from {@code min} to {@code max}. */
    protected final void range(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw refusal(option + " must be from " + min + " to " + max + ", not " + value);
        }
    }

    /** Ends the command before the run, with this message and a hint at its help. */
    protected final ParameterException refusal(String why) {
        return new ParameterException(spec().commandLine(), why);
    }

    /** The output of the command. */
    protected final PrintWriter out() {
        return spec().commandLine().getOut();
    }

    /** The default directory for the results of a run that begins now. */
    protected static Path results(String command) {
        DateTimeFormatter time = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);
        return Path.of("demo-runs", command + '-' + time.format(LocalDateTime.now(ZoneId.systemDefault())));
    }

    /** Shows a progress bar on standard error until it is closed; it stays as it is then. */
    protected static ProgressBar bar(String task, long steps) {
        return new ProgressBarBuilder()
                // A fixed width: to ask for the terminal's, JLine resets SIGINT, and Ctrl-C then skips the shutdown
                // hooks.
                .setConsumer(new ConsoleProgressBarConsumer(System.err, 79))
                .setTaskName(task)
                .setInitialMax(steps)
                .setStyle(ProgressBarStyle.ASCII)
                .setUpdateIntervalMillis(System.console() == null ? 2_000 : 250)
                .hideEta()
                .continuousUpdate()
                .build();
    }

    private CommandSpec spec() {
        if (spec == null) {
            throw new IllegalStateException("not run by picocli");
        }
        return spec;
    }
}
