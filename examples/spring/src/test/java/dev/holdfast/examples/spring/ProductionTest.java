package dev.holdfast.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.holdfast.examples.spring.ProductionInstance.Upload;
import dev.holdfast.redis.testing.Authority;
import io.lettuce.core.RedisException;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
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

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, String> variables = new HashMap<>();
    private final List<ProductionServer> replicas = new ArrayList<>();
    private ProductionServer primary;
    private ProductionInstance holder;
    private ProductionInstance rival;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        Authority authority = new Authority(folder);
        variables.put("TLS_DIR", folder.toString());
        for (String user : List.of("OPERATOR", "REPLICA", "SENTINEL", "SHOP"))
            variables.put(user + "_PASSWORD", "secret-of-" + user);

        primary = opened(new ProductionServer(folder, authority, variables, "redis.conf"));
        for (int i = 0; i < 2; i++)
            replicas.add(opened(new ProductionServer(folder, authority, variables, "redis.conf", "replica.conf")));
        until(() -> primary.info().contains("connected_slaves:2"));
        List<ProductionServer> sentinels = new ArrayList<>();
        for (int i = 0; i < 3; i++)
            sentinels.add(opened(new ProductionServer(folder, authority, variables, "sentinel.conf")));
        for (ProductionServer replica : replicas) until(() -> replica.info().contains("master_link_status:up"));
        for (ProductionServer sentinel : sentinels) until(() -> sentinel.info().contains("slaves=2,sentinels=3"));

        variables.put(
                "SENTINELS",
                sentinels.stream().map(sentinel -> "localhost:" + sentinel.port).collect(Collectors.joining(",")));
        holder = opened(new ProductionInstance(folder, variables));
        rival = opened(new ProductionInstance(folder, variables));
        for (ProductionInstance instance : List.of(holder, rival)) {
            until(() -> instance.actuator("health/readiness").statusCode() == 200);
            until(() -> instance.upload(1) == 200);
        }
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) opened.pop().close();
    }

    @Test
    void aLockSurvivesAFailoverThatLosesItsGrantAndIsReleasedOnShutdown() throws Exception {
        Upload upload = uploadAndLoseTheGrant();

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

    /** Paused replicas still count as connected, and discard what they have not applied when their primary dies. */
    private Upload uploadAndLoseTheGrant() throws IOException {
        for (ProductionServer replica : replicas) client(replica, "PAUSE", "600000", "WRITE");
        Upload upload = opened(holder.beginUpload(SUPPLIER));
        until(() -> primary.run(redis -> redis.exists(KEY)) == 1);
        assertThat(primary.<Long>run(redis -> redis.pttl(KEY))).isGreaterThan(30_000);
        primary.kill();
        for (ProductionServer replica : replicas) {
            until(() -> replica.info().contains("master_link_status:down"));
            client(replica, "UNPAUSE");
            assertThat(replica.<Long>run(redis -> redis.exists(KEY))).isZero();
        }
        return upload;
    }

    private static void client(ProductionServer server, String... words) {
        String reply = server.run(redis -> redis.dispatch(
                CommandType.CLIENT,
                new StatusOutput<>(StringCodec.UTF8),
                new CommandArgs<>(StringCodec.UTF8).addValues(words)));
        assertThat(reply).isEqualTo("OK");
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
