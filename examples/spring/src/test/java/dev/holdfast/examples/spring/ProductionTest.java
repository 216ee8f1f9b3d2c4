package dev.holdfast.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.holdfast.Holdfast;
import dev.holdfast.examples.spring.ProductionInstance.Upload;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The files of {@code docs/production.md}, with only their variables filled in. */
@Tag("long")
@Timeout(600)
class ProductionTest {

    private static final int SUPPLIER = 7;
    private static final String KEY = "production:holdfast:{import:7}:lock";
    private static final Pattern COMMAND = Pattern.compile("`([A-Z]+ [^`]+)`(?: on a (server|Sentinel))?");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, String> variables = new HashMap<>();
    private final List<ProductionServer> replicas = new ArrayList<>();
    private final List<ProductionServer> sentinels = new ArrayList<>();
    private ProductionServer primary;

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws IOException {
        Authority authority = new Authority(folder);
        variables.put("TLS_DIR", folder.toString());
        for (String user : List.of("OPERATOR", "REPLICA", "SENTINEL", "SHOP"))
            variables.put(user + "_PASSWORD", "secret-of-" + user);

        primary = opened(new ProductionServer(folder, authority, variables, "redis.conf"));
        for (int i = 0; i < 2; i++)
            replicas.add(opened(new ProductionServer(folder, authority, variables, "redis.conf", "replica.conf")));
        until(() -> primary.info().contains("connected_slaves:2"));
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
    void thePrintedCommandsFindTheHolderAndARotatedPasswordSurvivesRestarts() throws Exception {
        AtomicReference<String> password = new AtomicReference<>(variables.get("SHOP_PASSWORD"));
        String old = password.get();
        try (Holdfast shop = connect(() -> new Credentials("shop", password.get()));
                LockLease lease = shop.lock("import:" + SUPPLIER).acquire()) {
            assertThat(ProductionCommands.run(folder, variables, "inspect")).contains("" + lease.fencingToken());
            assertThat(ProductionCommands.run(folder, variables, "doctor"))
                    .contains("shop has the ACL permissions", "no deadlocks");

            rotate(old, "new-secret", () -> password.set("new-secret"));
            until(() -> catchThrowable(lease::renew) == null);
        }

        for (ProductionServer node : nodes()) {
            node.restart();
            until(() -> !node.info().isEmpty());
            assertThat(node.accepts("shop", "new-secret"))
                    .as("the new password")
                    .isTrue();
            assertThat(node.accepts("shop", old)).as("the old password").isFalse();
        }
    }

    private Holdfast connect(Supplier<Credentials> credentials) {
        return Holdfast.builder("rediss-sentinel://" + variables.get("SENTINELS") + "/0#shop")
                .credentials(credentials)
                .sentinelCredentials(credentials)
                .trustedCertificates(folder.resolve("ca.pem"))
                .clientCertificate(folder.resolve("client.pem"), folder.resolve("client.key"))
                .namespace("production")
                .connect();
    }

    /** Follows the numbered steps of {@code docs/security.md}. */
    private void rotate(String old, String fresh, Runnable switchClients) throws IOException {
        String section = Files.readString(Path.of("../../docs/security.md"))
                .split("### Rotation", 2)[1]
                .split("\n#", 2)[0];
        List<String> steps = List.of(section.split("\n\\d\\. "));
        for (String step : steps.subList(1, steps.size())) {
            if (step.startsWith("Have the provider")) switchClients.run();
            Matcher again = Pattern.compile("as in step (\\d)").matcher(step);
            String text = again.find() ? step + steps.get(Integer.parseInt(again.group(1))) : step;
            // These nodes have no aclfile.
            for (Matcher command = COMMAND.matcher(text.replaceFirst("If the node has an `aclfile`.*", ""));
                    command.find(); ) {
                String line = command.group(1)
                        .replace(" app", " shop")
                        .replace(">NEW", ">" + fresh)
                        .replace("<OLD", "<" + old);
                String only = command.group(2);
                for (ProductionServer node : nodes())
                    if (only == null || only.equals("Sentinel") == sentinels.contains(node)) node.type(line);
            }
        }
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
