package dev.holdfast.scenarios;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.LocalRedis;
import dev.holdfast.scenarios.Application.Call;
import dev.holdfast.scenarios.Application.Operation;
import dev.holdfast.scenarios.Scenario.Connection;
import dev.holdfast.scenarios.Scenario.Primitive;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Redisson's permits are renewed, and its releases are judged, like Holdfast's. */
@Tag("long")
final class PeerClientTest {

    private static final List<Connection> LIBRARIES = List.of(Connection.BUILT_IN, Connection.PEER);

    private final LocalRedis server = LocalRedis.startProcess();
    private final Application application = new LocalApplication(server.uri());

    @AfterEach
    void close() {
        application.close();
        server.close();
    }

    @Test
    void aResentReleaseIsNoLossForEitherLibrary() throws InterruptedException {
        LIBRARIES.forEach(this::hold);
        server.freeze();
        List<CompletableFuture<Long>> releases = LIBRARIES.stream()
                .map(library -> submit(library, Operation.RELEASE))
                .toList();
        SECONDS.sleep(6);
        server.thaw();
        assertThat(releases).map(CompletableFuture::join).containsExactly(1L, 1L);
    }

    @Test
    void aDeletedPermitIsALossForBothLibraries() {
        for (Connection library : LIBRARIES)
            // A busy machine can delay one release so much that it looks resent.
            Deployment.until(() -> {
                hold(library);
                Deployment.ok(server, "FLUSHALL");
                return submit(library, Operation.RELEASE).join() == 0;
            });
    }

    @Test
    void aFailedRenewalIsRetried() {
        hold(Connection.PEER);
        Deployment.ok(server, "ACL", "SETUSER", "default", "-@scripting");
        // The regular renewals alone would fail only six times before the wait ends.
        Pattern tenOrMore = Pattern.compile("errorstat_NOPERM:count=\\d\\d");
        Deployment.until(
                () -> tenOrMore.matcher(server.command("INFO", "errorstats")).find());
    }

    /** Releases once first, so that the server has cached the script and executes the first attempt of the next release. */
    private void hold(Connection library) {
        for (Operation step : List.of(Operation.CREATE, Operation.ACQUIRE, Operation.RELEASE, Operation.ACQUIRE))
            submit(library, step).join();
    }

    private CompletableFuture<Long> submit(Connection library, Operation operation) {
        return application.submit(new Call("test", library, operation, Primitive.SEMAPHORE, library.name(), 0));
    }
}
