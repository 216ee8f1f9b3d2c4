package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.holdfast.cli.doctor.Doctor;
import dev.holdfast.cli.doctor.Finding;
import dev.holdfast.cli.doctor.Finding.Level;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.NamespacedTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.jedis.connection.JedisConnector;
import dev.holdfast.redis.testing.BusyServer;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.CommandProxy;
import dev.holdfast.redis.testing.HostedRedis;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.Ports;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongFunction;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;

/** Each trouble is made on a server of this test, and {@code holdfast doctor} has to find that one and no other. */
@Tag("long")
class DoctorTest {

    /** A server without trouble. */
    private static RedisServer server;

    @BeforeAll
    static void start() {
        server = RedisServer.start("--appendonly", "yes");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** What the command calls a problem. Its exit code has to fit. */
    private static List<JsonObject> problems(String uri, String... options) {
        List<String> line = new ArrayList<>(List.of("doctor", "--json", "--redis", uri));
        line.addAll(List.of(options));
        Output output = Output.of(line.toArray(String[]::new));
        List<JsonObject> problems = StreamSupport.stream(
                        JsonParser.parseString(output.text()).getAsJsonArray().spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .filter(each -> each.get("level").getAsString().equals("problem"))
                .toList();
        assertThat(output.exitCode()).isEqualTo(problems.isEmpty() ? 0 : ExitCode.NEGATIVE);
        assertThat(problems)
                .allSatisfy(each -> assertThat(each.get("remedy").getAsString()).isNotEmpty());
        return problems;
    }

    private static void assertFinds(String check, String text, String uri, String... options) {
        assertThat(problems(uri, options)).singleElement().satisfies(problem -> {
            assertThat(problem.get("check").getAsString()).isEqualTo(check);
            assertThat(problem.get("text").getAsString()).contains(text);
        });
    }

    @Test
    void saysWhereAGracePeriodWouldHaveNoEffect() {
        server.command("ACL", "SETUSER", "no-info", "on", ">secret", "~*", "&*", "+@all", "-info");
        assertThat(Output.of("doctor", "--redis", server.uri("no-info", "secret"))
                        .text())
                .contains("grace period");
        assertThat(Output.of("doctor", "--redis", server.uri()).text()).doesNotContain("grace period");
    }

    @ParameterizedTest
    @CsvSource({"SERVERLESS, without any input keys", "ENTERPRISE, not allowed from script"})
    void theGracePeriodIsOffWhereAHolderCannotProbe(HostedRedis.Service service, String error) {
        try (HostedRedis hosted = HostedRedis.start(service)) {
            assertThat(Output.of("doctor", "--redis", hosted.uri()).text().lines())
                    .anySatisfy(line -> assertThat(line).startsWith("note").contains("grace period is off", error));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, true", "0000000000000000000000000000000000000000, true", "00a0, false"})
    void aRunIdOfZerosIsAPlaceholder(String shown, boolean isPlaceholder) {
        String runId = server.command("INFO", "server").replaceFirst("(?s).*run_id:(\\w+).*", "$1");
        try (CommandProxy proxy = CommandProxy.replacingReplies(
                server, reply -> reply.replace("$40\r\n" + runId, "$" + shown.length() + "\r\n" + shown))) {
            String text = Output.of("doctor", "--redis", proxy.uri()).text();
            assertThat(text.contains("run_id is a placeholder")).as(text).isEqualTo(isPlaceholder);
        }
    }

    @Test
    void aTransientErrorDoesNotTurnTheGracePeriodOff() {
        try (CommandProxy proxy = CommandProxy.refusing(server, "TRYAGAIN Try again later", "EVAL")) {
            assertThat(Output.of("doctor", "--redis", proxy.uri()).text())
                    .contains("eviction is off")
                    .doesNotContain("grace period");
        }
    }

    @Test
    void aSentinelsPortIsNamedFirstWithAUriThatWorks() {
        try (RedisServer primary = RedisServer.start("--appendonly", "yes");
                RedisServer sentinel = RedisServer.startSentinel()) {
            assertFinds("role", "is a Sentinel", sentinel.uri());
            sentinel.command("SENTINEL", "MONITOR", "shop", primary.host(), "" + primary.port(), "1");
            String uri = "redis-sentinel://" + sentinel.host() + ":" + sentinel.port() + "/0#shop";
            assertThat(Output.of("doctor", "--redis", sentinel.uri()).text().lines())
                    .satisfiesExactly(
                            problem -> assertThat(problem).startsWith("PROBLEM").contains("is a Sentinel"),
                            fix -> assertThat(fix).endsWith(uri));
            assertThat(problems(uri)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "shop"})
    void showsWhenARestartedQuorumMemberCountsAgain(String namespace) {
        String key = (namespace.isEmpty() ? "" : namespace + ":") + "holdfast:member";
        String option = "--namespace=" + namespace;
        try (RedisServer member = RedisServer.start();
                RedisTransport transport = JedisTransport.connect(member.uri())) {
            RedisLeaseStore.over(
                            namespace.isEmpty()
                                    ? transport
                                    : NamespacedTransport.in(namespace).apply(transport))
                    .asMember(Duration.ofHours(10));
            assertFinds("quorum", "its votes count in 1", member.uri(), option);
            List<String> standing = List.of(member.command("GET", key).split(" ", -1));
            LongFunction<String> startedHoursAgo =
                    hours -> " " + standing.get(1) + " " + (Long.parseLong(standing.get(2)) - hours * 3_600_000_000L);
            member.command("SET", key, standing.get(0) + startedHoursAgo.apply(11));
            assertFinds("quorum", "flushed 11h 00m ago", member.uri(), option);
            member.command("SET", key, standing.get(0) + startedHoursAgo.apply(13));
            assertThat(problems(member.uri(), option)).isEmpty();
            assertThat(Output.of("doctor", "--redis", member.uri(), option).text())
                    .contains("its votes count");
            member.command("SET", key, "beforeTheRestart" + startedHoursAgo.apply(13));
            assertFinds("quorum", "13h 00m after the next request", member.uri(), option);
        }
    }

    @Test
    void findsNothingWhereAllIsWell() {
        assertThat(problems(server.uri())).isEmpty();
        Output forPeople = Output.of("doctor", "--redis", server.uri());
        assertThat(forPeople.exitCode()).isZero();
        assertThat(forPeople.text().lines()).allMatch(line -> line.startsWith("ok "));
    }

    @Test
    void findsThatARestartWouldDropTheWritesOfScripts() {
        try (RedisServer own = RedisServer.start("--appendonly", "yes");
                CommandProxy older = withVersion(own, "7.2");
                CommandProxy fixed = withVersion(own, "8.6")) {
            own.command("ACL", "SETUSER", "admin", "on", ">secret", "~*", "&*", "+@all");
            own.command("ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all", "-acl|dryrun");
            own.command("ACL", "SETUSER", "default", "-@write");
            assertFinds("persistence", "a restart can lose locks and counts", as("admin", older));
            assertThat(problems(as("admin", fixed))).isEmpty();
            assertThat(problems(as("app", older))).as("without ACL DRYRUN").isEmpty();

            String remedy = problems(as("admin", older)).get(0).get("remedy").getAsString();
            own.command(remedy.replaceFirst(".*(ACL SETUSER [^,]+),.*", "$1").split(" ", -1));
            assertThat(problems(as("admin", older))).isEmpty();
        }
    }

    @Test
    void doesNotPromiseThatLocksSurviveARestartWhenItCannotCheckThat() {
        try (RedisServer own = RedisServer.start("--appendonly", "yes");
                CommandProxy older = withVersion(own, "7.2")) {
            own.command("ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all", "-acl|dryrun");
            own.command("ACL", "SETUSER", "default", "-@write");

            Output output = Output.of("doctor", "--redis", as("app", older));

            assertThat(output.exitCode()).isZero();
            assertThat(output.text()).contains("appendonly is on").doesNotContain("survive");
        }
    }

    private static CommandProxy withVersion(RedisServer real, String version) {
        return CommandProxy.replacingReplies(
                real, reply -> reply.replaceFirst("redis_version:\\d\\.\\d", "redis_version:" + version));
    }

    private static String as(String user, CommandProxy proxy) {
        return proxy.uri().replace("://", "://" + user + ":secret@");
    }

    @Test
    void findsThatAUserDoesNotExist() {
        assertFinds("rights", "has no user shpo", server.uri(), "--user", "shpo");
    }

    @Test
    void findsThatNoServerRuns() {
        RedisServer gone = RedisServer.start();
        gone.close();
        await().until(() ->
                problems(gone.uri()).get(0).get("text").getAsString().startsWith("cannot connect to"));
        assertFinds("reachable", gone.host() + ":" + gone.port(), gone.uri());
    }

    @Test
    void findsThatTheServerDoesNotAnswer() {
        try (RedisServer frozen = RedisServer.start()) {
            frozen.freeze();
            try {
                assertFinds("reachable", "does not respond", frozen.uri());
            } finally {
                frozen.thaw();
            }
        }
    }

    @Test
    void findsAWrongAndAMissingPasswordAndPrintsNone() {
        try (RedisServer locked = RedisServer.start("--requirepass", "right", "--appendonly", "yes")) {
            assertFinds("password", "rejects the username or password", locked.uri("default", "secret-but-wrong"));
            assertFinds("password", "requires a password", locked.uri());
            assertThat(Output.of("doctor", "--redis", locked.uri("default", "secret-but-wrong"))
                            .text())
                    .doesNotContain("secret-but-wrong");
            assertThat(problems(locked.uri("default", "right"))).isEmpty();
        }
    }

    @Test
    void findsMissingRightsAndItsRemedyGrantsThem() {
        server.command(
                "ACL", "SETUSER", "poor", "on", ">poor", "resetchannels", "+@all", "-publish", "~holdfast:{*}:count");
        String poor = server.uri("poor", "poor");
        List<JsonObject> missing = problems(poor);
        assertThat(missing)
                .isNotEmpty()
                .allMatch(each -> each.get("check").getAsString().equals("rights"));
        assertThat(missing.get(0).get("remedy").getAsString()).isEqualTo("ACL SETUSER poor &holdfast:client:*");
        assertThat(missing.get(1).get("remedy").getAsString())
                .contains("+publish", "~holdfast:{*}:lock")
                .doesNotContain("+get ", "{*}:count");
        for (JsonObject each : missing)
            assertThat(server.command(each.get("remedy").getAsString().split(" ")))
                    .isEqualTo("OK");
        assertThat(problems(poor)).isEmpty();
    }

    @Test
    void anAdministratorChecksTheRightsOfAnApplication() {
        server.command(
                "ACL", "SETUSER", "shop", "on", ">shop", "resetchannels", "+@all", "-get", "allkeys", "allchannels");
        assertThat(problems(server.uri(), "--user", "shop"))
                .isNotEmpty()
                .allMatch(each -> each.get("remedy").getAsString().equals("ACL SETUSER shop +get"));
    }

    @Test
    void aMissingInfoPermissionIsANoteThatSaysWhatIsLost() {
        server.command("ACL", "SETUSER", "older", "on", ">older", "~*", "&*", "+@all", "-info", "-cluster", "-asking");
        Output output = Output.of("doctor", "--redis", server.uri(), "--user", "older");
        assertThat(output.exitCode()).isZero();
        assertThat(output.text()).contains("ACL SETUSER older +info").doesNotContain("cluster");
        assertThat(output.text().lines())
                .anySatisfy(line -> assertThat(line)
                        .startsWith("note")
                        .contains("lacks +info", "grace period", "Quorums and regional counters"));
        server.command("ACL", "SETUSER", "older", "-evalsha");
        assertThat(problems(server.uri(), "--user", "older"))
                .extracting(each -> each.get("remedy").getAsString())
                .containsExactly("ACL SETUSER older +evalsha");
    }

    @Test
    void onAClusterOnlyClusterInfoIsOptional() {
        try (ClusterServers cluster = ClusterServers.start(1, 0, "--appendonly", "yes")) {
            RedisServer node = cluster.primaries().get(0);
            node.command("ACL", "SETUSER", "older", "on", ">older", "~*", "&*", "+@all", "-cluster|info");
            Output output = Output.of("doctor", "--redis", node.uri(), "--user", "older");
            assertThat(output.exitCode()).as(output.text()).isZero();
            assertThat(output.text()).contains("note     older lacks +cluster|info", "ACL SETUSER older +cluster|info");
            node.command("ACL", "SETUSER", "older", "+cluster|info", "-cluster|nodes");
            assertThat(problems(node.uri(), "--user", "older"))
                    .extracting(each -> each.get("remedy").getAsString())
                    .containsExactly("ACL SETUSER older +cluster|nodes");
        }
    }

    @Test
    void permissionsAreCheckedAndAdvisedWithinTheNamespace() {
        server.command("ACL", "SETUSER", "confined", "on", "resetchannels", "+@all", "~production:holdfast:*");
        String[] options = {"--namespace", "production", "--user", "confined"};
        String fix = "ACL SETUSER confined &production:holdfast:client:*";
        assertThat(problems(server.uri(), options))
                .extracting(each -> each.get("remedy").getAsString())
                .containsExactly(fix);
        server.command(fix.split(" ", -1));
        assertThat(problems(server.uri(), options)).isEmpty();
        assertThat(problems(server.uri(), "--user", "confined")).isNotEmpty();
        assertThat(problems(server.uri(), "--namespace", "staging", "--user", "confined"))
                .isNotEmpty();
    }

    @Test
    void aSentinelsPasswordIsToldFromThePrimarysEvenIfAnotherSentinelIsDown() {
        try (RedisServer primary = RedisServer.start("--requirepass", "right", "--appendonly", "yes");
                RedisServer sentinel = RedisServer.startSentinel(
                        "sentinel monitor shop " + primary.host() + " " + primary.port() + " 2",
                        "requirepass sesame")) {
            String hosts = sentinel.host() + ":" + sentinel.port() + "," + sentinel.host() + ":" + Ports.free();
            String uri = "redis-sentinel://:right@" + hosts + "/0?sentinelPassword=sesame#shop";
            assertThat(problems(uri)).isEmpty();
            assertThat(Output.of("doctor", "--redis", uri.replace("sesame", "")).text())
                    .contains("a Sentinel requires a password", "sentinelPassword");
            assertThat(Output.of("doctor", "--redis", uri.replace("sesame", "canary"))
                            .text())
                    .contains("a Sentinel rejects", "sentinelPassword")
                    .doesNotContain("canary");
            assertThat(Output.of("doctor", "--redis", uri.replace(":right@", ""))
                            .text())
                    .contains(primary.port() + " requires a password", "user:password@")
                    .doesNotContain("Sentinel");
            assertThat(Output.of("doctor", "--json", "--redis", sentinel.uri("default", "sesame"))
                            .text())
                    .contains("redis-sentinel://" + sentinel.host(), "sentinelPassword")
                    .doesNotContain("sesame");
        }
    }

    @Test
    void findsThatTheServerEvictsKeys() {
        server.config("maxmemory-policy", "allkeys-lru");
        try {
            assertFinds("eviction", "allkeys-lru", server.uri());
        } finally {
            server.config("maxmemory-policy", "noeviction");
        }
    }

    @Test
    void findsThatNothingIsKeptOverARestart() {
        server.config("appendonly", "no");
        try {
            assertFinds("persistence", "appendonly is off", server.uri());
        } finally {
            server.config("appendonly", "yes");
        }
    }

    @Test
    void findsAReplicaInPlaceOfThePrimary() {
        try (RedisServer replica = server.startReplica("--appendonly", "yes")) {
            assertFinds("role", "is a replica of " + server.host() + ":" + server.port(), replica.uri());
        }
    }

    @Test
    void findsAClockThatIsOff() {
        JedisConnector connector = new JedisConnector(
                ServerUri.parse(server.uri()),
                DefaultJedisClientConfig.builder().build(),
                Duration.ofSeconds(10),
                Duration.ofSeconds(2));
        for (Duration ahead : List.of(Duration.ofMinutes(-5), Duration.ofMinutes(5))) {
            InstantSource wrong = () -> InstantSource.system().instant().plus(ahead);
            List<Finding> problems = new Doctor(connector, connector::open, wrong, null)
                    .examine(null).stream()
                            .filter(each -> each.level() == Level.PROBLEM)
                            .toList();
            assertThat(problems).singleElement().satisfies(problem -> {
                assertThat(problem.check()).isEqualTo("clock");
                assertThat(problem.text()).contains(ahead.isNegative() ? "ahead of" : "behind");
            });
        }
    }

    @Test
    void findsAScriptThatBlocksTheServer() {
        try (RedisServer blocked = RedisServer.start();
                BusyServer endless = new BusyServer(blocked)) {
            assertThat(endless).isNotNull();
            assertFinds("script", "is blocked by a running script", blocked.uri());
        }
    }

    @Test
    void notesThatAClientDidNotReplyToTheDeadlockSearch() {
        try (RedisServer own = RedisServer.start("--appendonly", "yes");
                RedisTransport silent = JedisTransport.connect(own.uri())) {
            silent.subscribe(Keys.channel("paused"), message -> {}, () -> {});
            assertThat(Output.of("doctor", "--redis", own.uri()).text())
                    .contains("incomplete: 1 of 2 clients did not reply")
                    .doesNotContain("no threads wait");
        }
    }

    @Test
    void findsADeadlock() throws InterruptedException {
        try (Locks one = locks();
                Locks other = locks()) {
            CountDownLatch bothHold = new CountDownLatch(2);
            Thread forward = new Thread(() -> acquireBoth(one, "first", "second", bothHold));
            Thread backward = new Thread(() -> acquireBoth(other, "second", "first", bothHold));
            forward.start();
            backward.start();
            await().until(() -> List.of("first", "second").stream()
                    .noneMatch(name ->
                            one.inspector().inspect(Kind.LOCK, name).waiters().isEmpty()));
            assertFinds("deadlocks", "deadlock detected", server.uri());
            forward.interrupt();
            backward.interrupt();
            forward.join();
            backward.join();
        }
    }

    private static void acquireBoth(Locks locks, String first, String second, CountDownLatch bothHold) {
        try (LockLease outer = locks.lock(first).acquire()) {
            bothHold.countDown();
            bothHold.await();
            try (LockLease inner = locks.lock(second).acquire()) {
                assertThat(outer.isHeld() && inner.isHeld()).isTrue();
            }
        } catch (InterruptedException e) {
            // The test has seen enough.
        }
    }

    private static Locks locks() {
        return Locks.builder(RedisLeaseStore.owning(JedisTransport.connect(server.uri())))
                .build();
    }
}
