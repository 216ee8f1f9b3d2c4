package dev.holdfast.lock.redis;

import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.Durability;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.redis.NamespacedTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.Monitor;
import dev.holdfast.redis.testing.RecordingTransport;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SecurityPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two environments on one server: a client sends no key and no channel outside its namespace. */
@Timeout(60)
@Tag("long")
class RedisNamespaceTest {

    private static final UnaryOperator<RedisTransport> STAGING = NamespacedTransport.in("staging");
    private static final Pattern OUTSIDE = Pattern.compile("(?<!staging:)holdfast:");

    private final RedisServer server = RedisServer.shared();

    static List<String> features() {
        return FeatureTour.FEATURES;
    }

    @ParameterizedTest
    @DisplayName(
            "permissions with the namespace as prefix suffice for a feature there, and allow nothing" + " elsewhere")
    @MethodSource("features")
    void aFeatureNeedsOnlyPermissionsForItsNamespace(String feature) {
        SecurityPage.allow(server, "staged", "secret", List.of(feature), "staging:");
        try (RedisTransport anybody = transport(server.uri());
                RedisTransport restricted = transport(server.uri("staged", "secret"));
                Monitor monitor = new Monitor(server)) {
            RecordingTransport counting = new RecordingTransport(STAGING.apply(restricted));
            for (RedisTransport each : List.of(counting, counting.withoutCounting())) {
                server.command("FLUSHALL");
                new FeatureTour(STAGING.apply(anybody)).use(each, feature);
                assertThat(server.command("KEYS", "*").lines())
                        .isNotEmpty()
                        .allMatch(key -> key.startsWith("staging:"));
            }
            assertThat(monitor.commands())
                    .anyMatch(command -> command.contains("staging:holdfast:"))
                    .noneMatch(command -> OUTSIDE.matcher(command).find());

            for (UnaryOperator<RedisTransport> elsewhere :
                    List.of(UnaryOperator.<RedisTransport>identity(), NamespacedTransport.in("staging2")))
                assertThatThrownBy(() ->
                                new FeatureTour(elsewhere.apply(anybody)).use(elsewhere.apply(restricted), feature))
                        .hasMessageContaining("NOPERM");
        }
    }

    @Test
    @DisplayName("one key pattern and one channel pattern allow everything in a namespace, and nothing" + " elsewhere")
    void oneKeyPatternAndOneChannelPatternCoverANamespace() {
        SecurityPage.allow(server, "all-staged", "secret", List.of(), "staging:");
        List<String> words =
                new ArrayList<>(List.of("ACL", "SETUSER", "all-staged", "~staging:holdfast:*", "&staging:holdfast:*"));
        SecurityPage.features().stream()
                .flatMap(feature -> SecurityPage.rights(feature).stream())
                .filter(word -> word.startsWith("+"))
                .forEach(words::add);
        assertThat(server.command(words.toArray(String[]::new))).isEqualTo("OK");
        try (RedisTransport anybody = transport(server.uri());
                RedisTransport restricted = transport(server.uri("all-staged", "secret"))) {
            for (String feature : FeatureTour.FEATURES) {
                server.command("FLUSHALL");
                new FeatureTour(STAGING.apply(anybody)).use(STAGING.apply(restricted), feature);
                assertThatThrownBy(() -> new FeatureTour(anybody).use(restricted, feature))
                        .hasMessageContaining("NOPERM");
            }
        }
    }

    @Test
    @DisplayName("keys of the application behind a gate or a guard get no prefix")
    void keysOfTheApplicationGetNoPrefix() throws InterruptedException {
        Script add = Script.of("add", "return redis.call('INCRBY', KEYS[1], ARGV[1])");
        try (RedisTransport transport = STAGING.apply(transport(server.uri()));
                Locks locks = Locks.on(RedisLeaseStore.over(transport));
                LockLease lease = locks.lock("job").acquire()) {
            RedisFenceGate gate = RedisFenceGate.over(transport);
            RedisGuard guard = RedisGuard.over(transport);
            gate.run("job", lease.fencingToken(), List.of(RedisCommand.of("INCRBY", "{job}:sum", "1")));
            gate.run("job", lease.fencingToken(), add, List.of("{job}:sum"), List.of("10"));
            guard.run(lease, List.of(RedisCommand.of("INCRBY", "{job}:sum", "100")));
            guard.run(lease, add, List.of("{job}:sum"), List.of("1000"));
            assertThat(server.command("GET", "{job}:sum")).isEqualTo("1111");
            assertThat(server.command("EXISTS", "staging:holdfast:{job}:gate")).isEqualTo("1");
        }
    }

    @Test
    @DisplayName("a grant that waits for replicas is in the namespace, too")
    void grantsThatWaitForReplicasAreInTheNamespace() {
        LeaseOptions durable = LeaseOptions.defaults().withDurability(Durability.replicas(1, Duration.ofMillis(50)));
        try (RedisTransport transport = STAGING.apply(transport(server.uri()));
                Locks locks = Locks.builder(RedisLeaseStore.over(transport))
                        .patience(Duration.ofMillis(300))
                        .build()) {
            assertThatThrownBy(() -> locks.lock("job", durable).tryAcquire())
                    .hasMessageContaining("reached 0 replicas");
        }
    }

    @Test
    @DisplayName("listing names by prefix finds only those of the namespace")
    void listedNamesAreThoseOfTheNamespace() {
        try (RedisTransport plain = transport(server.uri())) {
            for (RedisTransport each : List.of(
                    plain, STAGING.apply(plain), NamespacedTransport.in("b").apply(plain)))
                new FeatureTour(each).use(each, FeatureTour.LOCKS);
            server.command("SET", "staging:holdfast:{only here}:lock", "a:1:3000");
            assertThat(names(plain)).doesNotContain("only here").isNotEmpty();
            assertThat(names(STAGING.apply(plain))).contains("only here").hasSizeGreaterThan(1);
        }
    }

    @Test
    @DisplayName("the error of a quorum member with another longest lease names the key that stores it")
    void theErrorOfAQuorumMemberNamesItsKey() {
        try (RedisTransport transport = STAGING.apply(transport(server.uri()))) {
            RedisLeaseStore store = RedisLeaseStore.over(transport);
            store.asMember(Duration.ofSeconds(1));
            assertThatThrownBy(() -> store.asMember(Duration.ofSeconds(2)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("delete the key staging:holdfast:member of each member");
        }
    }

    private static List<String> names(RedisTransport transport) {
        return join(RedisLeaseStore.over(transport).inspector().names(Kind.LOCK, "", ""))
                .names();
    }

    private static RedisTransport transport(String uri) {
        return ClientLibrary.chosen().shared(uri).transport();
    }
}
