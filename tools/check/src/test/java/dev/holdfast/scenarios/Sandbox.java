package dev.holdfast.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.FoundServer;
import dev.holdfast.rig.ParentJvm;
import dev.holdfast.scenarios.Runner.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs one event in a JVM with its own user, network and PID namespaces, which need no root access and have no name.
 *
 * <p>That JVM is process 1 there, and ends with its standard input. The kernel then kills all servers and applications, and
 * removes their links and firewall rules. So nothing is left, however the test ends.
 */
final class Sandbox {

    /** Without perf data, whose file in /tmp is named after a process id that other namespaces use too. */
    static final List<String> JVM_OPTIONS = Stream.concat(ChildJvm.SHORT_LIVED.stream(), Stream.of("-XX:-UsePerfData"))
            .toList();

    /** An ordinary user's PATH may lack {@code nft}. */
    private static final List<String> UNSHARE = List.of(
            "env",
            "PATH=" + System.getenv("PATH") + ":/usr/sbin:/sbin",
            "unshare",
            "--map-root-user",
            "--net",
            "--pid",
            "--mount-proc",
            "--kill-child");

    /** Uses each program and kernel feature that {@link Router} needs. */
    private static final String PROBE =
            "nsenter --target 1 --net ip link add name near type veth peer name far && nft '"
                    + "add table ip probe; add chain ip probe nat { type nat hook prerouting priority -100; };"
                    + " add rule ip probe nat numgen random mod 2 0 ct mark set 1 dnat to 198.18.0.1'";

    private static final Duration LIMIT = Duration.ofMinutes(5);

    record Plan(Event event, List<Scenario> scenarios, String redisServer, String folder) {}

    record Outcome(List<Result> results) {}

    private Sandbox() {}

    /** Throws with the reason if this machine cannot run a sandbox. */
    static void requireSupport() {
        try {
            execute(Stream.concat(UNSHARE.stream(), Stream.of("sh", "-c", PROBE))
                    .toList());
        } catch (UncheckedIOException e) {
            throw new IllegalStateException(
                    "The network suite cannot run here. It needs Linux with user namespaces, util-linux,"
                            + " iproute2 and nftables (see docs/contributing/README.md): "
                            + e.getCause().getMessage());
        }
    }

    /** The logs go to this folder. */
    static List<Result> run(Event event, List<Scenario> scenarios, Path folder) throws IOException {
        // The sandbox could not download a server.
        Path redisServer = FoundServer.redisProgram().path();
        try (ChildJvm jvm = ChildJvm.startUnder(UNSHARE, folder.resolve("sandbox.log"), JVM_OPTIONS, Sandbox.class)) {
            jvm.send(new Plan(
                    event,
                    scenarios,
                    redisServer.toString(),
                    folder.toAbsolutePath().toString()));
            return jvm.await(Outcome.class, LIMIT).results();
        }
    }

    /** Runs a command to its end, and returns its output. Throws with that output if it fails. */
    static String execute(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            if (process.onExit().join().exitValue() != 0) throw new IOException(output);
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void main(String[] args) throws IOException {
        ParentJvm parent = ParentJvm.connect();
        while (true) {
            Plan plan = parent.next(Plan.class);
            new Thread(() -> play(plan, parent)).start();
        }
    }

    private static void play(Plan plan, ParentJvm parent) {
        try {
            parent.send(new Outcome(Runner.run(
                    plan.event(),
                    plan.scenarios(),
                    losingWrites ->
                            new NetworkTestbed(Path.of(plan.redisServer()), Path.of(plan.folder()), losingWrites))));
        } catch (Throwable e) {
            // The parent reports the last line of the log.
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }
}
