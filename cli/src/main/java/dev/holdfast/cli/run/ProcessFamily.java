package dev.holdfast.cli.run;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The command and all that it has started. Parent links do not suffice: a process whose parent has exited belongs to
 * init. So a process is a member if it has the mark in its environment, has inherited the marked file descriptor, was a
 * member at the last scan, or is the child of a member. Each mark survives what removes the other one: {@code env -i} and
 * {@code setproctitle}, or {@code closefrom}. {@code guardian.sh} applies the same rules.
 *
 * <p>A process group would not do either: {@code setsid} leaves it, and a command in a group of its own cannot read the
 * terminal.
 *
 * <p>Not thread-safe.
 */
final class ProcessFamily {

    /** The variable with the marks of this run, and of the runs around it. */
    static final String VARIABLE = "HOLDFAST_RUN";

    /** The descriptor of a command that has inherited none. */
    static final int NO_DESCRIPTOR = -1;

    /** Bounds a scan on a host where processes come and go all the time. */
    private static final int MOST_ROUNDS = 5;

    private final String mark;
    private final int descriptor;
    private final ProcessEntry self =
            ProcessEntry.of(ProcessHandle.current().pid()).orElseThrow();

    /** When each member started, by its pid. */
    private final Map<Long, Long> members = new HashMap<>();

    /**
     * Creates an empty family.
     *
     * @param mark a text that no other run uses
     * @param descriptor the number under which the command has a file with the mark in its name
     */
    ProcessFamily(String mark, int descriptor) {
        this.mark = mark;
        this.descriptor = descriptor;
    }

    /** The value of {@link #VARIABLE} for the command. */
    String marks() {
        String outer = System.getenv(VARIABLE);
        return outer == null ? mark : outer + " " + mark;
    }

    /** The words with which the guardian finds the members. */
    String description() {
        return mark + " " + descriptor;
    }

    void add(long pid) {
        ProcessEntry.of(pid).ifPresent(process -> members.put(pid, process.start()));
    }

    /** Returns the members that run, parents first: a shell must not go on with its next line. */
    List<ProcessEntry> scan() {
        List<ProcessEntry> candidates = new ArrayList<>();
        Map<Long, Long> found = new HashMap<>();
        Set<Long> listed = new HashSet<>(Set.of(self.pid()));
        // A process may fork and exit after it was listed: list again until there is nothing new.
        for (int round = 0, size = 0; round < MOST_ROUNDS && size < listed.size(); round++) {
            size = listed.size();
            ProcessHandle.allProcesses()
                    .map(ProcessHandle::pid)
                    .filter(listed::add)
                    .map(ProcessEntry::of)
                    .flatMap(Optional::stream)
                    .filter(process -> process.start() >= self.start())
                    .forEach(process -> {
                        candidates.add(process);
                        if (wasMember(process) || isMarked(process)) found.put(process.pid(), process.start());
                    });
        }
        candidates.sort(Comparator.comparingLong(ProcessEntry::start).thenComparingLong(ProcessEntry::pid));
        for (ProcessEntry process : candidates)
            if (found.containsKey(process.parent())) found.put(process.pid(), process.start());
        members.clear();
        members.putAll(found);
        return candidates.stream().filter(this::wasMember).toList();
    }

    private boolean wasMember(ProcessEntry process) {
        return members.getOrDefault(process.pid(), -1L) == process.start();
    }

    private boolean isMarked(ProcessEntry process) {
        return process.descriptor(descriptor).contains(mark)
                || ProcessEntry.environment(process.pid()).stream()
                        .anyMatch(entry -> entry.startsWith(VARIABLE + "=") && entry.contains(mark));
    }

    /** Whether the lock stays held for this member after the command has exited: as with flock, until it closes the descriptor. */
    boolean keepsLock(ProcessEntry member) {
        return descriptor == NO_DESCRIPTOR || member.descriptor(descriptor).contains(mark);
    }

    /**
     * Returns the members that a signal to the process group of this process has missed. What a member has just started on
     * receiving it is left out: a trap may run its cleanup under {@code timeout}, which makes a group of its own.
     *
     * @param signalled when the signal was sent at the earliest, as {@link ProcessEntry#now()}
     */
    List<ProcessEntry> outsideGroup(long signalled) {
        Set<Long> reached = new HashSet<>();
        List<ProcessEntry> missed = new ArrayList<>();
        for (ProcessEntry member : scan()) {
            boolean reaction = member.start() >= signalled && reached.contains(member.parent());
            if (reaction || member.group() == self.group()) reached.add(member.pid());
            else missed.add(member);
        }
        return missed;
    }
}
