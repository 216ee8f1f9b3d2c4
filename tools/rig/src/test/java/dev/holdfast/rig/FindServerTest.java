package dev.holdfast.rig;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of {@code find-server.sh}, on a PATH that has only basic commands and the fakes of each test. */
final class FindServerTest {

    private static final String SCRIPT = "src/main/resources/dev/holdfast/rig/find-server.sh";
    private static final String REDIS_7 = "echo 'Redis server v=7.0.15'";

    /** The argument after -p is the prefix. */
    private static final String CONDA = "mkdir -p \"$5/bin\"; cp \"${0%/*}/server\" \"$5/bin/redis-server\"";

    private Path bin;
    private Path downloads;

    @BeforeEach
    void basicCommands(@TempDir Path folder) throws IOException {
        bin = Files.createDirectory(folder.resolve("a bin"));
        downloads = folder.resolve("the downloads");
        for (String name : List.of("awk", "cat", "chmod", "cp", "grep", "ln", "mkdir", "rm", "sleep", "sort")) {
            Path real = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                    .map(each -> Path.of(each, name))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElseThrow();
            Files.createSymbolicLink(bin.resolve(name), real);
        }
        fake("uname", "echo Linux");
        fake("server", REDIS_7);
    }

    @Test
    void thePathComesFirst() throws Exception {
        fake("valkey-server", "echo 'Valkey server v=9.1.0'");
        fake("docker", "true");
        assertThat(find("redis")).contains("from the PATH", "program " + bin.resolve("valkey-server"));
    }

    @Test
    void aServerThatIsTooOldAndAnEngineThatIsDownAreSkipped() throws Exception {
        fake("redis-server", "echo 'Redis server v=6.0.16'");
        fake("docker", "false");
        fake("podman", "true");
        assertThat(find("redis")).contains("engine " + bin.resolve("podman"));
    }

    @Test
    void anEngineComesBeforeADownloadUnlessAProgramIsNeeded() throws Exception {
        fake("docker", "true");
        fake("micromamba", CONDA);
        assertThat(find("redis")).contains("engine " + bin.resolve("docker"));
        assertThat(downloads).doesNotExist();
        assertThat(find("redis-program")).contains("from conda-forge");
    }

    @Test
    void theSystemsPackageComesBeforeCondaAndIsFetchedOnce() throws Exception {
        // Without package lists, as on a fresh machine.
        fake(
                "apt-get",
                "[ \"$1\" = -c ] || exit 100; case $3 in --simulate) echo 'Inst liblzf1 (3.6)' ;; download) shift 3; for p; do : >\"$p.deb\"; done ;; esac");
        fake("dpkg", "mkdir -p root/usr/bin; : >\"root/$2\"; cp \"${0%/*}/server\" root/usr/bin/redis-check-rdb");
        fake("micromamba", CONDA);
        assertThat(find("redis")).contains("unpacked from the system's package");
        assertThat(downloads.resolve("redis/apt/root/liblzf1.deb")).exists();

        fake("apt-get", "false");
        assertThat(find("redis")).contains("unpacked from the system's package");
    }

    @Test
    void homebrewComesLast() throws Exception {
        fake("apt-get", "false");
        fake("dpkg", "false");
        fake("conda", "false");
        fake(
                "brew",
                "here=${0%/*}; [ \"$1\" = --prefix ] && echo \"$here\" && exit; mkdir -p \"$here/opt/redis/bin\"; cp \"$here/server\" \"$here/opt/redis/bin/redis-server\"");
        assertThat(find("redis")).containsSubsequence("running \"brew install redis\"", "from Homebrew");
    }

    @Test
    void homebrewInstallsNothingButRedis() throws Exception {
        // Root without setpriv cannot use a PostgreSQL that this machine may have.
        fake("id", "echo 0");
        fake("uname", "echo Darwin");
        fake("brew", "[ \"$1\" = --prefix ] || : >\"$0.installed\"");
        assertThat(find("postgres", 1)).contains("Install it: brew install postgresql");
        assertThat(find("promtool", 1)).contains("Install it: brew install prometheus");
        assertThat(bin.resolve("brew.installed")).doesNotExist();
    }

    @Test
    void aMissingImageIsPulled() throws Exception {
        fake("docker", "[ \"$1\" != image ]");
        fake("micromamba", CONDA);
        assertThat(find("redis")).contains("pulling " + FoundServer.REDIS_IMAGE + " with", "containers of docker");
    }

    @Test
    void aFailedPullFallsThroughToAPackageAndIsNotRepeated() throws Exception {
        fake("docker", "[ \"$1\" = info ]");
        fake("micromamba", CONDA);
        assertThat(find("redis")).contains("could not pull", "from conda-forge");
        assertThat(find("redis")).contains("from conda-forge").doesNotContain("pulling");
    }

    @Test
    void aPullThatHangsFallsThroughToAPackage() throws Exception {
        // Once the pull has begun, the script's seconds take no time.
        Files.move(
                bin.resolve("sleep"), Files.createDirectory(bin.resolve("real")).resolve("sleep"));
        fake("sleep", "[ -e \"${0%/*}/docker.pulls\" ] || exec \"${0%/*}/real/sleep\" 1");
        fake("docker", "case $1 in image) false ;; pull) : >\"$0.pulls\"; exec \"${0%/*}/real/sleep\" 60 ;; esac");
        fake("micromamba", CONDA);
        assertThat(find("redis")).contains("could not pull", "from conda-forge");
    }

    @Test
    void withoutAPackageThePullGetsMoreTime() throws Exception {
        fake("docker", "case $1 in image) false ;; pull) [ -e \"$0.tried\" ] || ! : >\"$0.tried\" ;; esac");
        assertThat(find("redis")).containsSubsequence("could not pull", "again", "containers of docker");
    }

    @Test
    void withoutAnyItNamesTheCommandOfThisSystem() throws Exception {
        fake("apt-get", "false");
        fake("dpkg", "false");
        assertThat(find("redis", 1)).hasLineCount(1).contains("sudo apt-get install redis-server");
    }

    private void fake(String name, String body) throws IOException {
        Path file = Files.writeString(bin.resolve(name), "#!/bin/sh\n" + body + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private String find(String what) throws IOException, InterruptedException {
        return find(what, 0);
    }

    private String find(String what, int exitCode) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", SCRIPT, what, downloads.toString());
        builder.environment().put("PATH", bin.toString());
        Process search = builder.redirectErrorStream(true).start();
        String said = new String(search.getInputStream().readAllBytes(), UTF_8);
        assertThat(search.waitFor()).as(said).isEqualTo(exitCode);
        return said;
    }
}
