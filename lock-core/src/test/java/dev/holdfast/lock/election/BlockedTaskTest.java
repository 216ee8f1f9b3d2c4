package dev.holdfast.lock.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Locks;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader resigns while its task is in a call that ignores interrupts. */
@Timeout(60)
class BlockedTaskTest {

    private static final Duration GRACE = Duration.ofSeconds(10);

    private final VirtualTime time = new VirtualTime();
    private final Locks locks = Locks.builder(new InMemoryLeaseStore(time))
            .time(time)
            .callbacks(Runnable::run)
            .build();
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

    @AfterEach
    void close() {
        unblocked.complete(true);
        until(() -> assertThat(isFree()).isTrue());
        locks.close();
    }

    @Test
    void byDefaultTheResignationEndsAfterTheGraceButTheLockStaysUntilTheTaskReturns() {
        LeaderElection election = blockedLeader(UnaryOperator.identity());
        resignAndPassTheGrace(election);
        election.close();
        time.advance(Duration.ofMinutes(5));
        assertThat(isFree()).isFalse();

        unblocked.complete(true);
        until(() -> assertThat(isFree()).isTrue());
    }

    @Test
    void anExplicitGraceReleasesTheLockBesideTheTaskEvenIfItEqualsTheDefault() {
        resignAndPassTheGrace(blockedLeader(builder -> builder.grace(GRACE)));
        assertThat(isFree()).isTrue();
    }

    @Test
    void aTaskThatHasNeverStartedKeepsNoLock() {
        resignAndPassTheGrace(leader(UnaryOperator.identity(), task -> {}));
        assertThat(isFree()).isTrue();
    }

    private LeaderElection blockedLeader(UnaryOperator<LeaderElection.Builder> settings) {
        LeaderElection election = leader(settings, task -> new Thread(task).start());
        started.join();
        return election;
    }

    private LeaderElection leader(UnaryOperator<LeaderElection.Builder> settings, Executor executor) {
        LeaderElection.Builder builder =
                LeaderElection.builder(locks.lock("job")).callbacks(Runnable::run);
        LeaderElection election = settings.apply(builder.time(time)).build();
        election.runWhileLeader(executor, leadership -> {
            started.complete(true);
            unblocked.join();
        });
        until(() -> assertThat(election.isLeader()).isTrue());
        return election;
    }

    private void resignAndPassTheGrace(LeaderElection election) {
        CompletableFuture<Void> resigned = election.resignAsync().toCompletableFuture();
        time.advance(GRACE.minusMillis(1));
        assertThat(resigned).isNotDone();
        time.advance(Duration.ofMillis(1));
        until(() -> assertThat(resigned).isDone());
    }

    private boolean isFree() {
        return locks.lock("job").tryAcquire().map(lease -> lease.release()).isPresent();
    }

    private void until(Runnable assertion) {
        Awaitility.await().pollInSameThread().untilAsserted(() -> {
            time.settle();
            assertion.run();
        });
    }
}
