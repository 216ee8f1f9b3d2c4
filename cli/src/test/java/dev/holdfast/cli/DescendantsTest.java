package dev.holdfast.cli;

import static dev.holdfast.cli.Scripts.UNTIL_GO;
import static dev.holdfast.cli.Scripts.eventually;
import static dev.holdfast.cli.Scripts.runs;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No process that the command has started works on without the lock, and none is killed while it still has time. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "detached processes are found through /proc")
@Tag("long")
class DescendantsTest {

    private final RedisServer server = RedisServer.shared();
    private final Scripts scripts;

    DescendantsTest(@TempDir Path directory) throws IOException {
        scripts = new Scripts(server, directory);
        scripts.script("worker", "echo $$ >$1\n" + UNTIL_GO);
        // Each has lost its parent, its process group, and one of the two marks.
        scripts.script("detach", """
                setsid env -i ./worker without-variable &
                setsid ./worker without-descriptor 3<&- 4<&- 5<&- 6<&- 7<&- &""");
    }

    @AfterEach
    void end() throws IOException {
        scripts.close();
    }

    private boolean isHeld() {
        return String.valueOf(server.command("EXISTS", "holdfast:{job}:lock")).equals("1");
    }

    private List<Long> detachedWorkers() throws IOException {
        return List.of(scripts.pid("without-variable"), scripts.pid("without-descriptor"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "TERM to the group", "INT to the group", "loss"})
    void detachedWorkersEndWithTheCommand(String how) throws Exception {
        Invocation run = scripts.start(
                List.of("env", "--default-signal", scripts.holdfast(), "run", "job", "-c", "./detach; " + UNTIL_GO));
        List<Long> workers = detachedWorkers();
        if (how.equals("loss")) Output.of("release", "--redis", server.uri(), "job", "--by", "test", "--force");
        else Invocation.signal(how.split(" ", -1)[0], how.endsWith("group") ? -run.pid() : run.pid());
        assertThat(run.exitCode()).isNotZero();
        assertThat(workers).noneMatch(Scripts::runs);
        assertThat(run.output()).doesNotContain("KILL");
    }

    @Test
    void detachedWorkersEndWhenTheWholeGroupIsKilled() throws Exception {
        Invocation run = scripts.run("job", "-c", "./detach; " + UNTIL_GO);
        List<Long> workers = detachedWorkers();
        Invocation.signal("KILL", -run.pid());
        eventually(() -> workers.stream().noneMatch(Scripts::runs));
    }

    /** systemd signals each process of the unit, whatever its process group. */
    @Test
    void aDetachedWorkerGetsNoSecondSignalWhenEveryProcessGotOne() throws Exception {
        scripts.script("counting", "trap 'echo TERM >>signals' TERM; echo $$ >counting.pid\n" + UNTIL_GO);
        Invocation run = scripts.run("job", "-c", "setsid ./counting & wait");
        LongStream.Builder pids = LongStream.builder().add(scripts.pid("counting.pid"));
        run.children().forEach(child -> pids.add(child.pid()));
        Invocation.signal("TERM", pids.add(run.pid()).build().toArray());
        eventually(() -> run.output().contains("stays locked for"));
        scripts.touch("go");
        assertThat(run.exitCode()).isEqualTo(128 + 15);
        assertThat(scripts.lines("signals")).containsExactly("TERM");
    }

    @Test
    void aCleanupInAProcessGroupOfItsOwnIsSparedTheSignalThatStartedIt() throws Exception {
        scripts.script("cleanup", UNTIL_GO + "; echo flushed >ended");
        scripts.script("service", "./detach; trap 'timeout 600 ./cleanup; exit' TERM; echo $$ >pid\n" + UNTIL_GO);
        Invocation run = scripts.run("job", "--", "./service");
        scripts.pid("pid");
        List<Long> workers = detachedWorkers();
        Invocation.signal("TERM", -run.pid());
        eventually(() -> workers.stream().noneMatch(Scripts::runs));
        scripts.touch("go");
        run.exitCode();
        assertThat(scripts.lines("ended")).containsExactly("flushed");
    }

    @Test
    void aBackgroundJobKeepsTheLockUntilItClosesTheDescriptor() throws Exception {
        scripts.script("daemon", "echo $$ >daemon.pid; while [ -e alive ]; do sleep 0.05; done");
        Invocation run = scripts.run("job", "-c", "./worker job.pid & ./daemon 3<&- 4<&- 5<&- 6<&- 7<&- & exit 5");
        long job = scripts.pid("job.pid");
        eventually(() -> !run.output().isEmpty() || !run.isAlive());
        assertThat(isHeld()).isTrue();
        assertThat(run.output()).contains("job stays locked for " + job);
        scripts.touch("go");
        assertThat(run.exitCode()).isEqualTo(5);
        assertThat(isHeld()).isFalse();
        // The message also names the job if that has exited during the scan.
        String daemon = scripts.pid("daemon.pid") + " (daemon)";
        assertThat(run.output()).containsSubsequence("has left ", daemon, "running without the lock");
    }

    /** The lease leaves a grace period of two seconds at most, and the cleanup takes longer. */
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "--yield"})
    void aCleanupThatATrapStartsHasItsTimeWhileTheLeaseIsRenewed(String how) throws Exception {
        scripts.script("cleanup", "sleep 2.5; echo $$ >cleanup.pid\n" + UNTIL_GO + "; echo flushed >ended");
        scripts.script("service", "trap './cleanup & exit' TERM; echo $$ >service.pid\n" + UNTIL_GO);
        String line = "cd . && ./service >log 2>&1";
        Invocation run = how.equals("TERM")
                ? scripts.run("--lease", "6s", "job", "-c", line)
                : scripts.run("--lease", "6s", "--yield", "--grace", "10m", "job", "-c", line);
        scripts.pid("service.pid");
        if (how.equals("TERM")) run.terminate();
        else Output.of("release", "--redis", server.uri(), "job", "--by", "test", "--ask", "1ms");
        eventually(() -> !scripts.lines("cleanup.pid").isEmpty() || !run.isAlive());
        assertThat(isHeld()).as(run.output()).isTrue();
        scripts.touch("go");
        run.exitCode();
        assertThat(scripts.lines("ended")).as(run.output()).containsExactly("flushed");
    }

    @Test
    void whatATrapStartsIsKilledAfterTheGracePeriodAndThatIsReported() throws Exception {
        scripts.script(
                "service", "trap './worker ignored & echo $! >late; exit' TERM; echo $$ >service.pid\n" + UNTIL_GO);
        Invocation run = scripts.run("--grace", "1s", "job", "--", "./service");
        scripts.pid("service.pid");
        run.terminate();
        run.exitCode();
        assertThat(runs(scripts.pid("late"))).isFalse();
        assertThat(run.output()).contains("sent KILL to " + scripts.pid("late"), "grace period of 1.0s");
    }

    @Test
    void aRunWithinARunLeavesNothingBehind() {
        Invocation run = scripts.run("job", "--", scripts.holdfast(), "run", "inner", "-c", "echo $HOLDFAST_LOCK");
        assertThat(run.exitCode()).isZero();
        assertThat(run.output()).isEqualTo("inner\n");
    }
}
