package dev.holdfast.examples.spring;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.examples.spring.ProductionInstance.Upload;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.redis.Credentials;
import dev.holdfast.redis.testing.Authority;
import io.lettuce.core.RedisException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The files of {@code docs/operate/production.md}, with only their variables filled in. */
@Tag("long")
@Timeout(600)
class ProductionTest {

    private static final int SUPPLIER = 7;
    private static final String KEY = "production:holdfast:{import:7}:lock";
    private static final List<String> USERS = List.of("shop", "replica", "sentinel", "operator");
    private static final Pattern COMMAND =
            Pattern.compile("`([A-Z]+ [^`]+)`(?=(?: and `[^`]+`)? on (?:a|every) (server|Sentinel)|)");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, String> variables = new ConcurrentHashMap<>();
    private final List<ProductionServer> replicas = new ArrayList<>();
    private final List<ProductionServer> sentinels = new ArrayList<>();
    private ProductionServer primary;

    @TempDir
    Path folder;

    /** Starts the primary and its replicas, without Sentinels. */
    private Authority startServers(Authority... alsoTrusted) throws IOException {
        Authority authority = new Authority(folder);
        for (Authority other : alsoTrusted)
            Files.write(authority.certificates("ca"), Files.readAllBytes(other.certificates("ca")), APPEND);
        variables.put("TLS_DIR", folder.toString());
        for (String user : USERS) variables.put(user.toUpperCase(Locale.ROOT) + "_PASSWORD", oldPassword(user));

        primary = opened(new ProductionServer(folder, authority, variables, "redis.conf"));
        for (int i = 0; i < 2; i++)
            replicas.add(opened(new ProductionServer(folder, authority, variables, "redis.conf", "replica.conf")));
        until(() -> primary.info().contains("connected_slaves:2"));
        return authority;
    }

    private void start(Authority... alsoTrusted) throws IOException {
        Authority authority = startServers(alsoTrusted);
        for (int i = 0; i < 3; i++)
            sentinels.add(opened(new ProductionServer(folder, authority, variables, "sentinel.conf")));
        for (ProductionServer replica : replicas) until(() -> replica.info().contains("master_link_status:up"));
        for (ProductionServer sentinel : sentinels) until(() -> sentinel.info().contains("slaves=2,sentinels=3"));

        variables.put(
                "SENTINELS",
                sentinels.stream().map(sentinel -> "localhost:" + sentinel.port).collect(Collectors.joining(",")));
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) opened.pop().close();
    }

    @Test
    void aLockSurvivesAFailoverThatLosesItsGrantAndIsReleasedOnShutdown() throws Exception {
        start();
        ProductionInstance holder = opened(new ProductionInstance(folder, variables));
        ProductionInstance rival = opened(new ProductionInstance(folder, variables));
        for (ProductionInstance instance : List.of(holder, rival)) {
            until(() -> instance.actuator("health/readiness").statusCode() == 200);
            until(() -> instance.upload(1) == 200);
        }
        Upload upload = uploadAndLoseTheGrant(holder);

        until(() -> {
            upload.sendPrice();
            int status = rival.upload(SUPPLIER);
            assertThat(status).as("the rival's upload").isIn(409, 503);
            return status == 409;
        });
        until(() -> {
            upload.sendPrice();
            return holder.actuator("prometheus").body().matches("(?s).*\nholdfast_lock_grace_periods_total\\S* 1.*");
        });
        assertThat(holder.actuator("health").statusCode()).isEqualTo(200);

        holder.terminate();
        until(() -> catchThrowable(() -> holder.upload(2)) instanceof IOException);
        assertThat(upload.finish()).startsWith("HTTP/1.1 200").contains("prices");
        assertThat(rival.upload(SUPPLIER)).isEqualTo(200);
        until(() -> !holder.isAlive());

        replicas.forEach(ProductionServer::kill);
        until(() -> rival.actuator("health/readiness").statusCode() == 503);
        assertThat(rival.actuator("health/liveness").statusCode()).isEqualTo(200);
    }

    @Test
    void aLockSurvivesTheRotationOfAllUsersTheRenewalOfCertificatesAndThenAFailover() throws Exception {
        // A second issuer, trusted from the start, tells the new certificates from the old ones.
        Authority issuer = new Authority(Files.createDirectory(folder.resolve("renewed")));
        start(issuer);
        try (Holdfast shop = connect(() -> new Credentials("shop", variables.get("SHOP_PASSWORD")));
                LockLease lease = shop.lock("import:" + SUPPLIER).acquire()) {
            assertThat(ProductionCommands.run(folder, variables, "inspect")).contains("" + lease.fencingToken());

            for (String user : USERS) rotate(user);
            until(() -> primary.info().contains("min_slaves_good_slaves:2"));
            until(() -> catchThrowable(lease::renew) == null);

            assertThat(primary.isCertifiedBy(issuer)).isFalse();
            renewCertificates(issuer);
            for (ProductionServer node : nodes())
                assertThat(node.isCertifiedBy(issuer)).as("the new certificate").isTrue();
            assertThat(ProductionCommands.run(folder, variables, "doctor"))
                    .contains("shop has the ACL permissions", "the Sentinels have a quorum", "no deadlocks");

            primary.kill();
            until(() -> replicas.stream()
                    .map(ProductionServer::info)
                    .anyMatch(info -> info.contains("role:master") && info.contains("min_slaves_good_slaves:1")));
            until(() -> catchThrowable(lease::renew) == null);
            assertThat(lease.isHeld()).isTrue();
        }

        for (ProductionServer node : nodes()) {
            node.restart();
            until(() -> !node.info().isEmpty());
        }
        for (String user : USERS)
            for (ProductionServer node : nodesWith(user)) {
                assertThat(node.accepts(user, newPassword(user)))
                        .as("the new password of " + user)
                        .isTrue();
                assertThat(node.accepts(user, oldPassword(user)))
                        .as("the old password of " + user)
                        .isFalse();
            }
        // The old primary needs it to return as a replica.
        assertThat(primary.<Map<String, String>>run(redis -> redis.configGet("masterauth")))
                .containsValue(newPassword("replica"));
    }

    /** Redis 7.0 replays a script's writes with the permissions of the user {@code default}, and drops them without. */
    @Test
    void theWritesOfScriptsSurviveARestartFromTheAppendOnlyFile() throws Exception {
        startServers();
        until(() -> primary.info().contains("min_slaves_good_slaves:2"));
        String uri = "rediss://shop:" + oldPassword("shop") + "@localhost:" + primary.port;
        try (Holdfast shop = connect(Holdfast.builder(uri))) {
            // A released lock that stays taken, so that no holder can write it again.
            shop.lock("import:" + SUPPLIER, LeaseOptions.defaults().withMinimumHold(Duration.ofHours(1)))
                    .acquire()
                    .release();
            shop.counter("invoices", CounterOptions.defaults().withExactlyOnce(true))
                    .add(3);
        }
        until(() -> primary.info().contains("aof_buffer_length:0"));

        primary.restart();

        until(() -> primary.info().contains("min_slaves_good_slaves:2"));
        try (Holdfast shop = connect(Holdfast.builder(uri))) {
            assertThat(shop.counter("invoices").get()).as("the counter").isEqualTo(3);
            assertThat(shop.lock("import:" + SUPPLIER).tryAcquire()).isEmpty();
        }
        assertThat(primary.accepts("default", "any-password")).isFalse();
        assertThatThrownBy(() -> connect(Holdfast.builder("rediss://localhost:" + primary.port)))
                .hasStackTraceContaining("NOAUTH");
    }

    private Holdfast connect(Supplier<Credentials> credentials) {
        return connect(Holdfast.builder("rediss-sentinel://" + variables.get("SENTINELS") + "/0#shop")
                .credentials(credentials)
                .sentinelCredentials(credentials));
    }

    private Holdfast connect(Holdfast.Builder builder) {
        return builder.trustedCertificates(folder.resolve("ca.pem"))
                .clientCertificate(folder.resolve("client.pem"), folder.resolve("client.key"))
                .namespace("production")
                .connect();
    }

    /** Follows the steps of {@code docs/operate/security.md} for one user. */
    private void rotate(String user) throws IOException {
        String variable = user.toUpperCase(Locale.ROOT) + "_PASSWORD";
        List<ProductionServer> nodes = nodesWith(user);
        List<String> steps = steps("### Rotation");
        for (String step : steps) {
            if (step.startsWith("Have the provider")) variables.put(variable, newPassword(user));
            Matcher again = Pattern.compile("as in step (\\d)").matcher(step);
            String text = again.find() ? step + " " + steps.get(Integer.parseInt(again.group(1)) - 1) : step;
            // These nodes have no aclfile.
            for (String part :
                    text.replaceFirst("If the node has an `aclfile`.*", "").split(" - ", -1))
                if (!part.startsWith("For `") || part.startsWith("For `" + user + "`"))
                    type(
                            part.replace(" app", " " + user)
                                    .replace("NEW", newPassword(user))
                                    .replace("OLD", oldPassword(user)),
                            nodes);
        }
    }

    /** Follows the steps of {@code docs/operate/security.md}. */
    private void renewCertificates(Authority issuer) throws IOException {
        Path certificate = folder.resolve("server.pem");
        for (String step : steps("### Renewing the certificates of servers and Sentinels")) {
            if (step.startsWith("Replace the certificate and key")) {
                Files.copy(issuer.certificates("server"), certificate, REPLACE_EXISTING);
                Files.copy(issuer.key("server"), folder.resolve("server.key"), REPLACE_EXISTING);
            } else if (step.startsWith("Restart one Sentinel at a time")) {
                for (ProductionServer sentinel : sentinels) {
                    sentinel.restart();
                    until(() -> {
                        type(step, List.of(sentinel));
                        return true;
                    });
                }
            } else type(step.replace("PATH", "'" + certificate + "'"), nodes());
        }
    }

    /** The first numbered list after this text, with each step on one line. */
    private static List<String> steps(String after) throws IOException {
        String page = Files.readString(Path.of("../../docs/operate/security.md"));
        assertThat(page).contains(after);
        int start = page.indexOf("\n1. ", page.indexOf(after));
        return Stream.of(page.substring(start, page.indexOf("\n\n", start)).split("\n\\d\\. ", -1))
                .skip(1)
                .map(step -> step.replaceAll("\\s+", " "))
                .toList();
    }

    /** Runs the Redis commands of a step on those of these nodes that it names. */
    private void type(String step, List<ProductionServer> nodes) throws IOException {
        for (Matcher command = COMMAND.matcher(step); command.find(); ) {
            List<String> arguments = ProductionCommands.arguments(folder, command.group(1));
            String only = command.group(2);
            for (ProductionServer node : nodes)
                if (only == null || only.equals("Sentinel") == sentinels.contains(node)) node.type(arguments);
        }
    }

    private static String oldPassword(String user) {
        return "secret-of-" + user;
    }

    private static String newPassword(String user) {
        return "new-secret-of-" + user;
    }

    private List<ProductionServer> nodesWith(String user) {
        return nodes().stream()
                .filter(node -> !user.equals("replica") || !sentinels.contains(node))
                .toList();
    }

    private List<ProductionServer> nodes() {
        return Stream.of(sentinels, replicas, List.of(primary))
                .flatMap(List::stream)
                .toList();
    }

    /** Paused replicas still count as connected, and discard what they have not applied when their primary dies. */
    private Upload uploadAndLoseTheGrant(ProductionInstance holder) throws IOException {
        for (ProductionServer replica : replicas) replica.type("CLIENT PAUSE 600000 WRITE");
        Upload upload = opened(holder.beginUpload(SUPPLIER));
        until(() -> primary.run(redis -> redis.exists(KEY)) == 1);
        assertThat(primary.<Long>run(redis -> redis.pttl(KEY))).isGreaterThan(30_000);
        primary.kill();
        for (ProductionServer replica : replicas) {
            until(() -> replica.info().contains("master_link_status:down"));
            replica.type("CLIENT UNPAUSE");
            assertThat(replica.<Long>run(redis -> redis.exists(KEY))).isZero();
        }
        return upload;
    }

    private <T extends AutoCloseable> T opened(T resource) {
        opened.push(resource);
        return resource;
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(100))
                .atMost(Duration.ofMinutes(3))
                .ignoreExceptionsMatching(e -> e instanceof ConnectException || e instanceof RedisException)
                .until(condition);
    }
}
