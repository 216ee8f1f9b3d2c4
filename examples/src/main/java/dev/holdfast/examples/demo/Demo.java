package dev.holdfast.examples.demo;

import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.common.Workshop;
import dev.holdfast.examples.races.RacesCommand;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** The main class: exit code 0 if every check of the run passed, 1 if one failed, 2 if there was no run. */
public final class Demo {

    private Demo() {}

    public static void main(String[] args) {
        run(args);
    }

    /** Runs the demo with the subcommands of other modules, and exits the JVM. */
    public static void run(String[] args, Object... subcommands) {
        // Log lines of the libraries would break the progress bar. The demo itself reports what matters.
        Logger.getLogger("").setLevel(Level.OFF);
        System.exit(commandLine(subcommands).execute(args));
    }

    static CommandLine commandLine(Object... subcommands) {
        CommandLine commandLine = new CommandLine(new OrderDemo()).addSubcommand(new RacesCommand());
        for (Object subcommand : subcommands) commandLine.addSubcommand(subcommand);
        commandLine.registerConverter(Charset.class, Demo::encoding);
        commandLine.setParameterExceptionHandler((bad, args) ->
                refuse(bad.getCommandLine(), reason(bad) + " (see " + name(bad.getCommandLine()) + " --help)"));
        commandLine.setExecutionExceptionHandler((failure, failed, parsed) -> {
            if (Workshop.isExiting()) return CommandLine.ExitCode.SOFTWARE;
            if (failure instanceof DemoException) {
                return refuse(failed, failure.getMessage());
            }
            failure.printStackTrace(failed.getErr());
            return CommandLine.ExitCode.SOFTWARE;
        });
        return commandLine;
    }

    private static Charset encoding(String name) {
        try {
            return Charset.forName(name);
        } catch (IllegalArgumentException unknown) {
            throw new TypeConversionException("'" + name + "' is unknown; try windows-1252 or UTF-8");
        }
    }

    private static String reason(ParameterException bad) {
        return bad.getMessage().replaceFirst(" is not an? (int|long)$", " is not a whole number, or too large");
    }

    private static String name(CommandLine commandLine) {
        return commandLine.getCommandSpec().qualifiedName();
    }

    /** Prints the reason on one line. */
    private static int refuse(CommandLine commandLine, String why) {
        PrintWriter err = commandLine.getErr();
        err.println("demo: " + why.replaceAll("\\s*\\R\\s*", " "));
        err.flush();
        return CommandLine.ExitCode.USAGE;
    }
}
