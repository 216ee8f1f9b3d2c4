package dev.holdfast.cli.run;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Starts the command in a shell that the launcher has forked before it became this JVM. That shell still has all that the
 * caller gave: file descriptors, limits, ignored signals and the bytes of the arguments. It reads one line of shell code
 * from a FIFO, and then calls {@code exec}. The FIFO stays open in the command, as a mark of its {@link ProcessFamily}.
 */
final class ForkedCommand implements CommandStarter {

    private final long pid;
    private final int descriptor;
    private final String mark;
    private final Method waitFor;
    private final List<String> arguments;

    private ForkedCommand(long pid, int descriptor, String mark, Method waitFor, List<String> arguments) {
        this.pid = pid;
        this.descriptor = descriptor;
        this.mark = mark;
        this.waitFor = waitFor;
        this.arguments = arguments;
    }

    /**
     * Returns the launcher's fork, if there is one that this JVM can wait for.
     *
     * @param arguments all arguments of the launcher
     */
    static Optional<CommandStarter> find(List<String> arguments) {
        String[] fork = System.getProperty("holdfast.fork", "").split(",", -1);
        if (fork.length != 3) return Optional.empty();
        long pid = Long.parseLong(fork[0]);
        // "java" may be a script that does not exec.
        boolean child = ProcessEntry.of(pid)
                .filter(process -> process.parent() == ProcessHandle.current().pid())
                .isPresent();
        if (!child || !Files.exists(Path.of("/dev/fd/" + fork[1]))) return Optional.empty();
        try {
            // No public method gives the exit code of a child that ProcessBuilder did not start.
            Method waitFor = Class.forName("java.lang.ProcessHandleImpl")
                    .getDeclaredMethod("completion", long.class, boolean.class);
            waitFor.setAccessible(true);
            return Optional.of(new ForkedCommand(pid, Integer.parseInt(fork[1]), fork[2], waitFor, arguments));
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            return Optional.empty();
        }
    }

    @Override
    public ProcessFamily family() {
        return new ProcessFamily(mark, descriptor);
    }

    @Override
    public Child start(List<String> words, Map<String, String> variables) {
        StringBuilder line = new StringBuilder();
        variables.forEach((name, value) -> export(name, value.getBytes(StandardCharsets.UTF_8), line));
        restoreEnvironment(line);
        selectArguments(words, line);
        try (OutputStream fifo = new FileOutputStream("/dev/fd/" + descriptor)) {
            CompletableFuture<?> exit = (CompletableFuture<?>) waitFor.invoke(null, pid, true);
            fifo.write(line.append('\n').toString().getBytes(StandardCharsets.ISO_8859_1));
            return new Child(pid, exit.thenApply(Integer.class::cast));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Dash drops variables such as {@code spring.profiles.active}, and resets a few, such as {@code IFS}. Linux still knows
     * them, and {@code env -S} puts them back. The values travel in variables, because other users can see arguments.
     */
    private void restoreEnvironment(StringBuilder line) {
        List<String> given = ProcessEntry.environment(pid);
        Set<String> kept =
                new HashSet<>(ProcessEntry.environment(ProcessHandle.current().pid()));
        boolean addedPwd = given.size() > 1 && given.stream().noneMatch(entry -> entry.startsWith("PWD="));
        StringBuilder options = new StringBuilder(addedPwd ? "-u PWD " : "");
        StringBuilder assignments = new StringBuilder("--");
        for (int i = 0; i < given.size(); i++) {
            String entry = given.get(i);
            if (entry.indexOf('=') < 1 || kept.contains(entry)) continue;
            String carrier = "HOLDFAST_ENTRY_" + i;
            line.append("[ -z \"$holdfast_reset\" ] || ");
            export(carrier, entry.getBytes(StandardCharsets.ISO_8859_1), line);
            options.append("-u ").append(carrier).append(' ');
            assignments.append(" ${").append(carrier).append('}');
        }
        line.append("holdfast_restore='").append(options).append(assignments).append("'; ");
    }

    /** Refers to the launcher's own arguments where it can: Java has lost the bytes of those that are not UTF-8. */
    private void selectArguments(List<String> words, StringBuilder line) {
        int skipped = arguments.size();
        int others = words.size();
        while (skipped > 0 && others > 0 && arguments.get(skipped - 1).equals(words.get(others - 1))) {
            skipped--;
            others--;
        }
        StringBuilder first = new StringBuilder();
        for (int i = 0; i < others; i++) {
            int index = arguments.subList(0, skipped).lastIndexOf(words.get(i));
            if (index >= 0) line.append("holdfast_value=${").append(index + 1).append("}; ");
            else decode(words.get(i).getBytes(StandardCharsets.UTF_8), line.append("decode "));
            line.append("holdfast_").append(i).append("=$holdfast_value; ");
            first.append("\"$holdfast_").append(i).append("\" ");
        }
        line.append("shift ").append(skipped).append("; set -- ").append(first).append("\"$@\"");
    }

    private static void export(String name, byte[] value, StringBuilder line) {
        decode(value, line.append("{ decode "));
        line.append("export ").append(name).append("=\"$holdfast_value\"; }; ");
    }

    /** Appends the argument of the launcher's function {@code decode}: octal escapes, which no byte can break out of. */
    private static void decode(byte[] value, StringBuilder line) {
        line.append('\'');
        for (byte each : value) line.append('\\').append(Integer.toOctalString(each & 0xff));
        line.append("'; ");
    }
}
