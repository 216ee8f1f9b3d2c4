package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.CommandProxy;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.TcpProxy;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code holdfast doctor} behind a load balancer and on a server that rejects {@code #!lua}, and on sound setups that resemble them. */
@Tag("long")
class DoctorWrongServerTest {

    private static final String SEVERAL = "leads to several servers";
    private static final String NO_SCRIPTS = "rejects scripts that begin with #!lua";
    private static final String DRAGONFLY_ERROR = "ERR user_script:2: unexpected symbol near '#'";
    private static final String GARNET_ERROR = "Compilation error: [string]:1: unexpected symbol near '#'";
    private static final String REDIS_6_ERROR =
            "ERR Error compiling script (new function): user_script:1: unexpected symbol near '#'";

    private final RedisServer server = RedisServer.start("--appendonly", "yes");

    /** Sends each connection to the next server. */
    private static final class RoundRobin extends TcpProxy {

        private final List<RedisServer> servers;

        RoundRobin(RedisServer... servers) {
            super(servers[0].address());
            this.servers = List.of(servers);
            open();
        }

        @Override
        protected void join(Socket client, Socket upstream) {
            moveTo(servers.get(accepted() % servers.size()).address());
            copy(client, upstream);
            copy(upstream, client);
        }

        private void copy(Socket from, Socket to) {
            start(() -> {
                try (to) {
                    from.getInputStream().transferTo(to.getOutputStream());
                }
            });
        }
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static Output doctor(String uri) {
        return Output.of("doctor", "--redis", uri);
    }

    private static void assertNeitherFinding(String uri) {
        Output output = doctor(uri);
        assertThat(output.text()).contains("responds in").doesNotContain(SEVERAL, NO_SCRIPTS);
        assertThat(output.exitCode()).as(output.text()).isZero();
    }

    /** Replaces the version in the reply to INFO, with a text of the same length. */
    private static CommandProxy reportingVersion(RedisServer server, String majorAndMinor, String shebangError) {
        return CommandProxy.withoutShebangs(
                server,
                shebangError,
                reply -> reply.replaceFirst("redis_version:\\d\\.\\d", "redis_version:" + majorAndMinor));
    }

    @Test
    void twoPrimariesBehindABalancerAreANote() {
        try (RedisServer other = RedisServer.start("--appendonly", "yes");
                RoundRobin balancer = new RoundRobin(server, other)) {
            Output output = doctor(balancer.uri());
            assertThat(output.text().lines().filter(line -> line.contains(SEVERAL)))
                    .singleElement()
                    .asString()
                    .startsWith("note");
            assertThat(output.exitCode()).as(output.text()).isZero();
        }
    }

    @Test
    void oneServerIsFineAlsoBehindABalancer() {
        assertNeitherFinding(server.uri());
        try (RoundRobin balancer = new RoundRobin(server)) {
            assertNeitherFinding(balancer.uri());
        }
    }

    @Test
    void sentinelIsFine() {
        try (RedisServer sentinel =
                RedisServer.startSentinel("sentinel monitor shop " + server.host() + " " + server.port() + " 1")) {
            assertNeitherFinding("redis-sentinel://" + sentinel.host() + ":" + sentinel.port() + "/0#shop");
        }
    }

    @Test
    void aClusterIsFineAlsoIfItsSeedIsABalancer() {
        try (ClusterServers cluster = ClusterServers.start(2, 0, "--appendonly", "yes");
                RoundRobin balancer = new RoundRobin(cluster.primaries().toArray(RedisServer[]::new))) {
            assertNeitherFinding(cluster.primaries().get(0).uri());
            assertNeitherFinding(balancer.uri());
        }
    }

    @Test
    void aClusterWithoutSlotsIsAProblem() {
        try (RedisServer empty = RedisServer.start("--cluster-enabled", "yes")) {
            Output output = doctor(empty.uri());
            assertThat(output.text()).contains("the cluster has no primary");
            assertThat(output.exitCode()).isEqualTo(ExitCode.NEGATIVE);
        }
    }

    @Test
    void aUserWithoutInfoGetsNeitherFinding() {
        server.command("ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all", "-info");
        assertNeitherFinding(server.uri("app", "secret"));
    }

    @Test
    void aServerWithRoomForFewerThanEightConnectionsIsFine() {
        server.config("maxclients", "6");
        assertThat(doctor(server.uri()).text().lines()).isNotEmpty().allMatch(line -> line.startsWith("ok "));
    }

    @ParameterizedTest
    @ValueSource(strings = {DRAGONFLY_ERROR, GARNET_ERROR})
    void aRedisSevenThatRejectsTheShebangIsAProblemAndTheAclIsNotBlamed(String error) {
        try (CommandProxy proxy = reportingVersion(server, "7.4", error)) {
            Output output = doctor(proxy.uri());
            assertThat(output.text().lines().filter(line -> line.startsWith("PROBLEM")))
                    .singleElement()
                    .asString()
                    .contains(NO_SCRIPTS);
            assertThat(output.text()).doesNotContain("ACL");
            assertThat(output.exitCode()).isEqualTo(ExitCode.NEGATIVE);
        }
    }

    @Test
    void theErrorOfRedisSixIsFineBecauseClientsThenOmitTheShebang() {
        try (CommandProxy proxy = reportingVersion(server, "7.4", REDIS_6_ERROR)) {
            assertNeitherFinding(proxy.uri());
            assertThat(Output.of("counter", "add", "runs", "--redis", proxy.uri())
                            .text()
                            .strip())
                    .isEqualTo("1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {REDIS_6_ERROR, DRAGONFLY_ERROR})
    void aServerBeforeRedisSevenNeedsNoShebang(String error) {
        try (CommandProxy proxy = reportingVersion(server, "6.9", error)) {
            assertNeitherFinding(proxy.uri());
        }
    }
}
