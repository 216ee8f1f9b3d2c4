package dev.holdfast.cli.run;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A running process, as Linux describes it in {@code /proc} (proc(5)). Elsewhere only its parent and its start are known.
 *
 * @param group the process group; 0 if it is not known
 * @param start when it started, in a unit of the system. It tells the process from a later one with the same pid
 */
record ProcessEntry(long pid, String name, long parent, long group, long start) {

    private static final boolean LINUX = Files.isReadable(Path.of("/proc/self/stat"));

    /** Returns nothing for a process that has ended, also if its parent has not reaped it yet. */
    static Optional<ProcessEntry> of(long pid) {
        if (!LINUX) return ProcessHandle.of(pid).map(ProcessEntry::of);
        String stat = read(pid + "/stat");
        // The name may contain anything, also parentheses.
        int afterName = stat.lastIndexOf(')');
        if (afterName < 0) return Optional.empty();
        String[] fields = stat.substring(afterName + 2).split(" ", 21);
        // The main thread is a zombie as well while other threads run on.
        if (fields[0].equals("Z") && Long.parseLong(fields[17]) <= 1) return Optional.empty();
        return Optional.of(new ProcessEntry(
                pid,
                stat.substring(stat.indexOf('(') + 1, afterName),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[19])));
    }

    private static ProcessEntry of(ProcessHandle process) {
        ProcessHandle.Info info = process.info();
        return new ProcessEntry(
                process.pid(),
                info.command().orElse("?"),
                process.parent().map(ProcessHandle::pid).orElse(0L),
                0,
                info.startInstant().orElse(Instant.EPOCH).toEpochMilli());
    }

    /** The present, in the unit of {@link #start()} on Linux: hundredths of a second since the boot. */
    static long now() {
        String uptime = read("uptime");
        return uptime.isEmpty() ? 0 : Math.round(Double.parseDouble(uptime.split(" ", 2)[0]) * 100);
    }

    /** The {@code NAME=value} entries with which a process was started, one character for each byte. */
    static List<String> environment(long pid) {
        return List.of(read(pid + "/environ").split("\0", -1));
    }

    /** What this file descriptor refers to; empty if it is not open. */
    String descriptor(int number) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + pid + "/fd/" + number))
                    .toString();
        } catch (IOException e) {
            return "";
        }
    }

    /** Whether it ignores the signal with this number, which is below 32. */
    boolean ignores(int signal) {
        return read(pid + "/status")
                .lines()
                .filter(line -> line.startsWith("SigIgn:"))
                .anyMatch(line -> (Long.parseLong(line.substring(line.length() - 8), 16) >> (signal - 1) & 1) != 0);
    }

    /** Returns an empty text if the process has ended, or belongs to another user. */
    private static String read(String file) {
        try (InputStream in = new FileInputStream("/proc/" + file)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public String toString() {
        return pid + " (" + name + ")";
    }
}
