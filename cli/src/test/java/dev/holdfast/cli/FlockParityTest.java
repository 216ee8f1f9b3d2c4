package dev.holdfast.cli;

import static dev.holdfast.cli.Scripts.UNTIL_GO;
import static dev.holdfast.cli.Scripts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the same scripts under {@code flock} and under {@code holdfast run}, and compares what the command saw. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs flock and setsid of util-linux, and /proc")
@Tag("long")
class FlockParityTest {

    private final RedisServer server = RedisServer.shared();

    @TempDir
    private Path directory;

    /** Runs a command after the words of a wrapper, and returns what it saw. */
    private interface Scenario {
        List<String> play(Scripts scripts, List<String> wrapper) throws Exception;
    }

    /** Returns what both have seen. Without a fork, a signal to flock is one to the command. */
    private List<String> compare(String shell, Scenario scenario) throws Exception {
        List<String> expected;
        try (Scripts scripts = new Scripts(server, directory.resolve("flock"))) {
            expected = scenario.play(scripts, List.of("flock", "--no-fork", "file"));
        }
        try (Scripts scripts = new Scripts(server, directory.resolve("holdfast"))) {
            List<String> wrapper = with(List.of(shell.split(" ", -1)), scripts.holdfast(), "run", "job", "--");
            assertThat(scenario.play(scripts, wrapper)).containsExactlyElementsOf(expected);
        }
        return expected;
    }

    private static List<String> with(List<String> first, String... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toList();
    }

    private static List<String> underBash(Scripts scripts, String text, List<String> wrapper) throws IOException {
        List<String> line = new ArrayList<>(List.of("bash", "-c", "{ " + text + "\n} >seen 2>&1", "bash"));
        line.addAll(wrapper);
        assertThat(scripts.start(line).exitCode()).isZero();
        return scripts.lines("seen");
    }

    /** {@code /bin/sh} is dash on Debian, and bash on Red Hat. */
    @ParameterizedTest
    @ValueSource(strings = {"/bin/sh", "bash --posix"})
    void theCommandGetsTheEnvironmentOfItsCaller(String shell) throws Exception {
        String call = """
                env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" HOLDFAST_URI="$HOLDFAST_URI" SHLVL=1 _=x IFS=: \
                  spring.profiles.active=prod DB-HOST=$'a \\'b\\' "c" $d ${e} \\\\ %s\\n' latin.1=$'caf\\xe9' empty.one= \
                  'BASH_FUNC_f%%=() { :; }' jar=1 dumps=2 place=3 record=4 self=5 here=6 java=7 target=8 LC_ALL=C \
                  JAVA_TOOL_OPTIONS=-XX:+UseG1GC JDK_JAVA_OPTIONS=-javaagent:missing.jar _JAVA_OPTIONS=-Xms1g \
                  "$@" env -0 | grep -zavE '^HOLDFAST_(LOCK|TOKEN|RUN)=' | LC_ALL=C sort -z | tr '\\0' '\\n'""";
        assertThat(compare(shell, (scripts, wrapper) -> underBash(scripts, call, wrapper)))
                .contains("spring.profiles.active=prod", "jar=1", "JAVA_TOOL_OPTIONS=-XX:+UseG1GC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/bin/sh", "bash --posix"})
    void theCommandGetsTheFilesArgumentsAndLimitsOfItsCaller(String shell) throws Exception {
        String report = """
                cat - "$1" /dev/fd/7; echo nine >&9
                shift; printf '<%s>\\n' "$@" | cut -c1-20; echo "${#4}"
                ulimit -n; umask; grep SigIgn /proc/self/status
                exit 3""";
        String call = """
                ulimit -S -n 256; umask 027; trap '' HUP QUIT
                echo input | "$@" ./report <(echo substituted) $'caf\\xe9' '' '* $HOME' "$(printf %100000s)" 7<<<seven 9>&1
                echo "exit $?"
                """;
        assertThat(compare(shell, (scripts, wrapper) -> {
                    scripts.script("report", report);
                    return underBash(scripts, call, wrapper);
                }))
                .contains("input", "substituted", "seven", "nine", "<caf\u00e9>", "100000", "256", "0027", "exit 3");
    }

    @Test
    void ctrlCStopsTheCallingScript() throws Exception {
        List<String> seen = compare("/bin/sh", (scripts, wrapper) -> {
            scripts.script("job", "echo $$ >job.pid\nexec sleep 100");
            List<String> line = new ArrayList<>(
                    List.of("env", "--default-signal", "bash", "-c", "\"$@\" ./job; echo went on >seen", "bash"));
            line.addAll(wrapper);
            Invocation script = scripts.start(line);
            scripts.pid("job.pid");
            Invocation.signal("INT", -script.pid());
            assertThat(script.exitCode()).as(script.output()).isEqualTo(130);
            return scripts.lines("seen");
        });
        assertThat(seen).isEmpty();
        assertThat(server.command("EXISTS", "holdfast:{job}:lock")).isEqualTo("0");
    }

    /** A loop of short jobs spends most of its time in the startup. Here "ls" stays there, to read its URI from a FIFO. */
    @Test
    void ctrlCStopsTheCallingScriptBeforeAnySignalIsHandled() throws Exception {
        try (Scripts scripts = new Scripts(server, directory)) {
            String text = """
                    mkfifo uri
                    { exec 3>uri; echo $$ >opened.pid; %s; } &
                    "$0" ls --redis-file uri
                    echo went on >seen
                    """.formatted(Scripts.UNTIL_GO);
            Invocation script =
                    scripts.start(List.of("env", "--default-signal", "bash", "-c", text, scripts.holdfast()));
            scripts.pid("opened.pid");
            Invocation.signal("INT", -script.pid());
            assertThat(script.exitCode()).as(script.output()).isEqualTo(130);
            assertThat(scripts.lines("seen")).isEmpty();
        }
    }

    @Test
    void theCommandGetsEachSignalOnceAndItsWorkerOnlyThoseOfTheGroup() throws Exception {
        List<String> seen = compare("/bin/sh", (scripts, wrapper) -> {
            String logging = "for s in HUP USR1 USR2 TERM; do trap \"echo $s >>$0.log\" $s; done\necho $$ >$0.pid\n";
            scripts.script("worker", logging + UNTIL_GO);
            scripts.script("service", "./worker &\n" + logging + UNTIL_GO + "\nwait");
            Invocation run = scripts.start(with(
                    List.of("env", "--default-signal"),
                    with(wrapper, "./service").toArray(String[]::new)));
            scripts.pid("service.pid");
            scripts.pid("worker.pid");
            int count = 0;
            // Those to the process come last. They take longer than those to the group, so a duplicate would show.
            for (String signal : List.of("-TERM", "-USR2", "USR1", "USR2", "HUP")) {
                Invocation.signal(signal.replace("-", ""), signal.startsWith("-") ? -run.pid() : run.pid());
                int expected = ++count;
                eventually(() -> scripts.lines("service.log").size() >= expected);
                // A shell runs the traps of pending signals by their numbers, not in their order of arrival.
                if (signal.startsWith("-"))
                    eventually(() -> scripts.lines("worker.log").size() >= expected);
            }
            scripts.touch("go");
            assertThat(run.exitCode()).as(run.output()).isZero();
            return List.of(
                    String.join(" ", scripts.lines("service.log")), String.join(" ", scripts.lines("worker.log")));
        });
        assertThat(seen).containsExactly("TERM USR2 USR1 USR2 HUP", "TERM USR2");
    }
}
