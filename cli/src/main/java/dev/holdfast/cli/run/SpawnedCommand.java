package dev.holdfast.cli.run;

import dev.holdfast.cli.ExitCode;
import dev.holdfast.cli.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Starts the command from the JVM, where there is no {@link ForkedCommand}. It then inherits less from the caller. */
final class SpawnedCommand implements CommandStarter {

    /** The number of the error, in the JDK's message. */
    private static final Pattern ERROR_NUMBER = Pattern.compile("error[=:] ?(\\d+)");

    private static final int ACCESS_DENIED = 13;

    /** The launcher keeps the caller's value of a variable that it changes under this prefix. */
    private static final String SAVED = "HOLDFAST_CALLER_";

    @Override
    public ProcessFamily family() {
        return new ProcessFamily(UUID.randomUUID().toString(), ProcessFamily.NO_DESCRIPTOR);
    }

    @Override
    public Child start(List<String> words, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
        Map<String, String> environment = builder.environment();
        environment.putAll(variables);
        System.getenv().forEach((name, value) -> {
            if (!name.startsWith(SAVED)) return;
            environment.remove(name);
            if (value.equals("unset")) environment.remove(name.substring(SAVED.length()));
            else environment.put(name.substring(SAVED.length()), value);
        });
        try {
            Process process = builder.start();
            return new Child(process.pid(), process.onExit().thenApply(Process::exitValue));
        } catch (IOException e) {
            Matcher number = ERROR_NUMBER.matcher(String.valueOf(e.getMessage()));
            throw number.find() && Integer.parseInt(number.group(1)) == ACCESS_DENIED
                    ? new Failure(ExitCode.NOT_EXECUTABLE, words.get(0) + ": permission denied")
                    : new Failure(ExitCode.NOT_FOUND, words.get(0) + ": command not found");
        }
    }
}
