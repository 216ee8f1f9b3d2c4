package dev.holdfast.cli;

import dev.holdfast.cli.run.Signals;
import dev.holdfast.cli.text.Console;
import dev.holdfast.cli.text.Durations;
import dev.holdfast.cli.text.LogMessages;
import dev.holdfast.cli.text.PlainText;
import dev.holdfast.cli.tls.TlsAdvice;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.SemaphoreSizeException;
import dev.holdfast.lock.internal.AsyncLog;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The entry point of the command. */
public final class Main {

    /** The subcommands, in the order of the help. */
    private static final Map<String, Supplier<Object>> SUBCOMMANDS = subcommands();

    private Main() {}

    private static Map<String, Supplier<Object>> subcommands() {
        Map<String, Supplier<Object>> subcommands = new LinkedHashMap<>();
        subcommands.put("run", RunCommand::new);
        subcommands.put("ls", ListCommand::new);
        subcommands.put("watch", WatchCommand::new);
        subcommands.put("inspect", InspectCommand::new);
        subcommands.put("release", ReleaseCommand::new);
        subcommands.put("resize", ResizeCommand::new);
        subcommands.put("counter", CounterCommand::new);
        subcommands.put("doctor", DoctorCommand::new);
        subcommands.put("completion", CompletionCommand::new);
        subcommands.put("manual", ManualCommand::new);
        return subcommands;
    }

    /** Runs the command and ends the JVM with its exit code. */
    public static void main(String[] arguments) {
        // Until "run" handles Ctrl-C, there is nothing to release. Only "watch" needs its shutdown hook, for the
        // terminal.
        if (!List.of(arguments).contains("watch")) Signals.restoreDefault("INT");
        // By name, so that java.util.logging is only loaded when the library needs it.
        System.setProperty("java.util.logging.config.class", LogMessages.class.getName());
        CommandLine line = commandLine(arguments);
        int exitCode = line.execute(arguments);
        line.getOut().flush();
        AsyncLog.flush();
        Runtime.getRuntime().halt(exitCode);
    }

    /**
     * Prepares the command for these arguments. If they begin with a subcommand, the others are left out: to read the
     * annotations of all takes longer than to run one.
     */
    static CommandLine commandLine(String... arguments) {
        CommandLine line = new CommandLine(new HoldfastCommand());
        Supplier<Object> only = arguments.length == 0 ? null : SUBCOMMANDS.get(arguments[0]);
        if (only != null) line.addSubcommand(arguments[0], only.get());
        else SUBCOMMANDS.forEach((name, command) -> line.addSubcommand(name, command.get()));
        line.registerConverter(Duration.class, Main::duration);
        // A command may have arguments that begin with @.
        line.setExpandAtFiles(false);
        line.setOut(new PrintWriter(new OutputStreamWriter(Console.out(), StandardCharsets.UTF_8), true));
        line.setParameterExceptionHandler((failure, typed) -> {
            Console.message(PlainText.withoutBareLogins(String.valueOf(failure.getMessage())));
            Console.error("Try '" + failure.getCommandLine().getCommandSpec().qualifiedName() + " --help'.");
            return ExitCode.USAGE;
        });
        line.setExecutionExceptionHandler((failure, command, parsed) -> report(withTlsAdvice(failure, command)));
        return line;
    }

    /** For any other exception picocli would show its class. */
    private static Duration duration(String text) {
        try {
            return Durations.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    private static Exception withTlsAdvice(Exception failure, CommandLine command) {
        if (!(failure instanceof HoldfastException)) return failure;
        String message = String.valueOf(failure.getMessage());
        return command.getMixins().values().stream()
                .flatMap(mixin ->
                        mixin instanceof ServerOptions server ? server.tlsAdvice(message).stream() : Stream.empty())
                .findFirst()
                .<Exception>map(advice ->
                        new Failure(ExitCode.UNAVAILABLE, TlsAdvice.withoutSchemeHint(message) + ". " + advice))
                .orElse(failure);
    }

    private static int report(Exception failure) {
        if (failure instanceof Failure known) {
            Console.message(String.valueOf(known.getMessage()));
            return known.exitCode();
        }
        if (failure instanceof SemaphoreSizeException size) {
            Console.message("the semaphore " + size.name() + " has size " + size.actual() + ", not " + size.asked()
                    + ". To resize it for all clients: holdfast resize " + PlainText.shellWord(size.name()) + " "
                    + size.asked());
            return ExitCode.UNAVAILABLE;
        }
        if (failure instanceof HoldfastException) {
            Console.message(String.valueOf(failure.getMessage()));
            return ExitCode.UNAVAILABLE;
        }
        if (failure instanceof IllegalArgumentException) {
            Console.message(Durations.withoutIso(String.valueOf(failure.getMessage())));
            return ExitCode.USAGE;
        }
        Console.message("internal error: " + failure);
        for (StackTraceElement each : failure.getStackTrace()) Console.error("  at " + each);
        return ExitCode.FAULT;
    }
}
