package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.holdfast.cli.text.PlainText;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The subcommands that look at locks, or change them, on a real server. */
@Tag("long")
class ShowTest {

    /** Clears the screen, colours it red, turns the direction of the text, ends a JSON string, and ends a line. */
    private static final String HOSTILE = "\033[2J\033[31m\u202e\"\\,\u2028\u009b1m</script>\r\n";

    private final RedisServer server = RedisServer.shared();
    private final Locks locks = Locks.builder(RedisLeaseStore.owning(JedisTransport.connect(server.uri())))
            .application("shop")
            .build();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        locks.close();
    }

    private Output holdfast(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(1 + (arguments[0].equals("counter") ? 1 : 0), List.of("--redis", server.uri()));
        return Output.of(all.toArray(String[]::new));
    }

    /** A lock whose holder has crashed or is cut off. Any text may be its name, since anybody may write to Redis. */
    private void holdByNobody(String name) {
        server.command("SET", "holdfast:{" + name + "}:lock", "abcdefghijklmnopqrstuv:1:30000", "PX", "30000");
    }

    private JsonArray listed(String... options) {
        List<String> line = new ArrayList<>(List.of("ls", "--json"));
        line.addAll(List.of(options));
        return JsonParser.parseString(holdfast(line.toArray(String[]::new)).text())
                .getAsJsonArray();
    }

    private static List<String> names(JsonArray entries) {
        return entries.asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(each -> each.get("name").getAsString())
                .toList();
    }

    @Test
    void olderOmitsSemaphoresAndReadLocksAsItsHelpSays() throws InterruptedException {
        try (PermitLease permit = locks.semaphore("gateway", 8).acquire();
                LockLease reader = locks.readWriteLock("prices").readLock().acquire();
                LockLease writer = locks.readWriteLock("stock").writeLock().acquire();
                LockLease lock = locks.lock("invoice:42").acquire()) {
            await().untilAsserted(() ->
                    assertThat(names(listed("--older", "1ms"))).containsExactlyInAnyOrder(writer.name(), lock.name()));
            assertThat(names(listed())).contains(permit.name(), reader.name());
        }
        assertThat(holdfast("ls", "--help").text()).containsIgnoringWhitespaces("Omits semaphores and read locks");
    }

    @Test
    void listsWhoHoldsWhatAndWhere() throws InterruptedException {
        try (LockLease invoice = locks.lock("invoice:42").acquire();
                PermitLease gateway = locks.semaphore("gateway", 8).acquire()) {
            assertThat(invoice.isHeld() && gateway.isHeld()).isTrue();
            assertThat(holdfast("ls").text().lines())
                    .hasSize(3)
                    .anyMatch(line -> line.matches("invoice:42 +lock +\\d.* 0 +shop on .+ pid "
                            + ProcessHandle.current().pid() + " .*"));
            assertThat(names(listed("--kind", "semaphore"))).containsExactly("gateway");
            assertThat(names(listed("inv"))).containsExactly("invoice:42");
            assertThat(names(listed("--older", "1h"))).isEmpty();
            assertThat(holdfast("inspect", "invoice:42").text()).contains("shop");
        }
        assertThat(holdfast("ls").text()).isEmpty();
    }

    @Test
    void listsLocksWhileTheirApplicationsAreDown() {
        holdByNobody("orphan");
        assertThat(holdfast("ls").text()).contains("orphan").contains("no answer from abcdef");
    }

    @Test
    void textFromElsewhereNeitherReachesTheTerminalNorBreaksJson() {
        holdByNobody(HOSTILE);
        String thread = Thread.currentThread().getName();
        Thread.currentThread().setName(HOSTILE);
        try (LockLease held = locks.lock("held").tryAcquire().orElseThrow()) {
            assertThat(held.isHeld()).isTrue();
            assertThat(names(listed())).containsExactlyInAnyOrder(HOSTILE, "held");
            assertThat(listed("held").get(0).toString()).contains("script");
            for (Output each : List.of(
                    holdfast("ls"),
                    holdfast("ls", "--json"),
                    holdfast("inspect", "held"),
                    holdfast("inspect", "held", "--json")))
                assertThat(each.text().lines())
                        .isNotEmpty()
                        .allSatisfy(
                                line -> assertThat(line.codePoints().filter(character -> !PlainText.isShown(character)))
                                        .isEmpty());
        } finally {
            Thread.currentThread().setName(thread);
        }
    }

    @Test
    void aLongListIsCutAndTheMostWantedNamesComeFirst() throws InterruptedException {
        IntStream.range(0, 1200).forEach(i -> holdByNobody("order:" + i));
        server.command("ZADD", "holdfast:{order:7}:queue", "1", "bbcdefghijklmnopqrstuv:1:30000");
        assertThat(names(listed())).hasSize(1000).startsWith("order:7");
        assertThat(names(listed("--limit", "5000"))).hasSize(1200);
    }

    @Test
    void releaseAsksAndTakesAwayOnlyWhenForced() throws InterruptedException {
        assertThat(holdfast("release", "job", "--by", "me").exitCode()).isEqualTo(ExitCode.NEGATIVE);
        try (LockLease lease = locks.lock("job").acquire()) {
            assertThat(holdfast("release", "job", "--by", "me", "--ask", "200ms")
                            .exitCode())
                    .isEqualTo(ExitCode.BUSY);
            assertThat(lease.whenReleaseRequested().toCompletableFuture()).isCompletedWithValue("me");
            assertThat(lease.isHeld()).isTrue();
            assertThat(holdfast("release", "job", "--by", "me", "--force").exitCode())
                    .isZero();
            await().until(() -> !lease.isHeld());
        }
        LockLease polite = locks.lock("job").acquire();
        polite.whenReleaseRequested().thenAccept(by -> polite.release());
        assertThat(holdfast("release", "job", "--by", "me").exitCode()).isZero();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aForcedReleaseRevokesTheSelectedHolderOrAllAndReportsThem() throws InterruptedException {
        try (PermitLease hung = locks.semaphore("pool", 4).acquire()) {
            String id = JsonParser.parseString(
                            holdfast("inspect", "pool", "--json").text())
                    .getAsJsonObject()
                    .getAsJsonArray("holders")
                    .get(0)
                    .getAsJsonObject()
                    .get("id")
                    .getAsString();
            assertThat(id).matches("\\d+@[\\w-]{6}");
            assertThat(holdfast("inspect", "pool").text()).contains(", id " + id);
            try (PermitLease second = locks.semaphore("pool", 4).acquire();
                    PermitLease third = locks.semaphore("pool", 4).acquire()) {
                assertThat(holdfast("release", "pool", "--by=me", "--holder", id)
                                .exitCode())
                        .isEqualTo(ExitCode.USAGE);
                assertThat(holdfast("release", "pool", "--by=me", "--force", "--ask=1s", "--holder", id)
                                .exitCode())
                        .isEqualTo(ExitCode.USAGE);
                assertThat(forcedRelease("pool --holder " + id))
                        .singleElement()
                        .asString()
                        .contains("shop", "1 permit", id);
                await().until(() -> !hung.isHeld());
                for (String unknown : List.of(id, ""))
                    assertThat(holdfast("release", "pool", "--by=me", "--force", "--holder", unknown)
                                    .exitCode())
                            .isEqualTo(ExitCode.NEGATIVE);
                assertThat(forcedRelease("pool"))
                        .hasSize(2)
                        .allMatch(line -> line.startsWith("holdfast: revoked pool from "));
                await().until(() -> !second.isHeld() && !third.isHeld());
            }
        }
    }

    /** Returns the lines on standard error. */
    private List<String> forcedRelease(String arguments) {
        String script = "exec \"$0\" release --by me --force " + arguments + " >/dev/null";
        try (Invocation release = Invocation.start(
                server,
                directory,
                List.of("sh", "-c", script, Invocation.launcher(directory).toString()))) {
            assertThat(release.exitCode()).isZero();
            return release.output().lines().toList();
        }
    }

    @Test
    void inspectAndReleaseLookAtAllKindsUnlessOneIsNamed() throws InterruptedException {
        assertThat(holdfast("inspect", "gateway").text()).contains("held by nobody");
        try (PermitLease permit = locks.semaphore("gateway", 8).acquire()) {
            assertThat(holdfast("inspect", "gateway").text())
                    .contains("8 permits", "shop")
                    .doesNotContain("nobody");
            assertThat(holdfast("inspect", "gateway", "--kind", "lock").text()).contains("held by nobody");
            try (LockLease reader = locks.readWriteLock("gateway").readLock().acquire()) {
                assertThat(holdfast("inspect", "gateway").text()).contains("8 permits", "to read");
                JsonObject both = JsonParser.parseString(
                                holdfast("inspect", "gateway", "--json").text())
                        .getAsJsonObject();
                assertThat(both.get("kind").getAsString()).isEqualTo("semaphore");
                assertThat(both.getAsJsonArray("otherKinds")).hasSize(1);
                assertThat(holdfast("release", "gateway", "--by", "me", "--force")
                                .exitCode())
                        .isZero();
                await().until(() -> !permit.isHeld());
                // One call takes one kind away.
                assertThat(holdfast("inspect", "gateway").text()).contains("to read");
                assertThat(reader.isHeld()).isTrue();
            }
        }
    }

    @Test
    void durationsAreForPeople() {
        server.command("SET", "holdfast:{job}:lock", "abcdefghijklmnopqrstuv:1:30000", "PX", "7200000");
        assertThat(holdfast("inspect", "job").text()).containsPattern("(1h 5\\dm|2h 00m) left");
        try (Invocation run = Invocation.start(server, directory, "run", "--lease", "1ms", "job", "--", "true")) {
            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(run.output()).contains("--lease", "1ms").doesNotContain("PT");
        }
    }

    @Test
    void theServerMayBeNamedBeforeTheSubcommand() {
        holdByNobody("job");
        assertThat(Output.of("--redis", server.uri(), "ls").text()).contains("job");
        assertThat(Output.of("--redis", server.uri(), "--namespace", "other", "ls"))
                .isEqualTo(new Output(0, ""));
        assertThat(Output.of("--redis", server.uri(), "counter", "add", "views").text())
                .isEqualTo("1\n");
        assertThat(Output.of("counter", "--redis", server.uri(), "add", "views").text())
                .isEqualTo("2\n");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "script takes other options elsewhere")
    void theKeyQEndsWatchAndTheTerminalIsAsBefore() throws IOException {
        holdByNobody("job");
        String line = "stty -g >before; " + Invocation.launcher(directory) + " watch --every 1h && stty -g >after";
        try (Invocation terminal = Invocation.start(server, directory, List.of("script", "-qefc", line, "/dev/null"))) {
            await().atMost(Duration.ofSeconds(60)).until(() -> terminal.output().contains("job"));
            terminal.type("q");
            assertThat(terminal.exitCode()).isZero();
            assertThat(directory.resolve("after")).hasSameTextualContentAs(directory.resolve("before"));
        }
    }

    @Test
    void anAddressFileMayComeFromWindows() throws IOException {
        holdByNobody("job");
        String text = "# Zürich\r\n\"" + server.uri() + "/0/\"\r\n";
        for (byte[] bytes : List.of(
                ("\ufeff" + text).getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.ISO_8859_1))) {
            Path file = Files.write(directory.resolve("uri"), bytes);
            assertThat(Output.of("ls", "--redis-file", file.toString()).text()).contains("job");
        }
    }

    @Test
    void anAddressInAnotherEncodingIsRefusedWithoutItsContent() throws IOException {
        for (String encoding : List.of("UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE", "windows-1252")) {
            for (String comment : List.of("", "# production\r\n")) {
                String text = comment + "redis://:sécret@127.0.0.1:1\r\n";
                Path file = Files.writeString(directory.resolve("uri"), text, Charset.forName(encoding));
                assertThatThrownBy(() -> new ServerOptions().uri(Map.of("HOLDFAST_URI_FILE", file.toString())))
                        .hasMessage(file + " is not UTF-8 text: save it as UTF-8");
            }
        }
    }

    @Test
    void anEmptyVariableDoesNotMeanLocalhost() {
        assertThatThrownBy(() -> new ServerOptions().uri(Map.of("HOLDFAST_URI", "", "HOME", directory.toString())))
                .hasMessage("HOLDFAST_URI is set, but empty");
    }

    @Test
    void counters() {
        assertThat(holdfast("counter", "get", "views").text()).isEqualTo("0\n");
        assertThat(holdfast("counter", "add", "views").text()).isEqualTo("1\n");
        assertThat(holdfast("counter", "add", "views", "9007199254740993").text())
                .isEqualTo("9007199254740994\n");
        assertThat(holdfast("counter", "add", "views", "-4").text()).isEqualTo("9007199254740990\n");
    }

    @Test
    void watchWritesALineForEachChangeWhenPiped() throws InterruptedException {
        holdByNobody("evil" + HOSTILE);
        try (Invocation watch = Invocation.start(server, directory, "watch", "--every", "100ms")) {
            await().atMost(Duration.ofSeconds(60)).until(() -> watch.output().contains("evil"));
            try (LockLease lease = locks.lock("job").acquire()) {
                assertThat(lease.isHeld()).isTrue();
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> watch.output().contains("\tjob\t"));
            }
            await().atMost(Duration.ofSeconds(60)).until(() -> watch.output().contains("\tfree\t"));
            assertThat(watch.output().lines().map(line -> line.replaceAll("^\\S+Z\t|(?<=shop).*", "")))
                    .hasSize(3)
                    .contains("held\tlock\tjob\t0\tshop", "free\tlock\tjob\t0\t-");
            assertThat(watch.output()).doesNotContain("\033", "\r");
        }
    }

    @Test
    void wrongUsageAndAnUnreachableServerHaveTheirExitCodes() {
        assertThat(holdfast("ls", "--older", "soon").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(Output.of("lss").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(Output.of("ls", "--redis", "http://localhost").exitCode()).isEqualTo(ExitCode.USAGE);
        RedisServer gone = RedisServer.start();
        gone.close();
        await().until(() -> Output.of("ls", "--redis", gone.uri()).exitCode() == ExitCode.UNAVAILABLE);
    }

    @Test
    void aJsonChangeIsOneObjectALine() {
        holdByNobody("job");
        try (Invocation watch = Invocation.start(server, directory, "watch", "--json")) {
            await().atMost(Duration.ofSeconds(60)).until(() -> watch.output().endsWith("\n"));
            JsonObject change = JsonParser.parseString(watch.output()).getAsJsonObject();
            assertThat(change.get("event").getAsString()).isEqualTo("held");
            assertThat(change.getAsJsonObject("entry").get("name").getAsString())
                    .isEqualTo("job");
        }
    }
}
