package dev.holdfast.scenarios;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.scenarios.Scenario.Connection;
import dev.holdfast.scenarios.Scenario.Harm;
import dev.holdfast.scenarios.Scenario.Primitive;
import dev.holdfast.scenarios.Scenario.State;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class TrialTest {

    @Test
    void aLongWaitIsABlockedLockOnlyIfNobodyUsesTheLock() throws Exception {
        CompletableFuture<Long> grant = new CompletableFuture<>();
        Trial used = trial(grant);
        used.witness.enter("another holder");
        FutureTask<Void> waiter = new FutureTask<>(() -> {
            used.warmUp();
            return null;
        });
        new Thread(waiter).start();
        SECONDS.sleep(3);

        Trial unused = trial(new CompletableFuture<>());
        unused.warmUp();
        used.witness.leave();
        grant.complete(1L);
        waiter.get();

        assertThat(unused.witness.harms()).containsOnlyKeys(Harm.BLOCKED_LOCK);
        assertThat(used.witness.harms()).containsOnlyKeys(Harm.FAILED_CALL);
    }

    /** Its warm-up acquires once, after the event. */
    private static Trial trial(CompletableFuture<Long> reply) {
        Timeline timeline = new Timeline();
        timeline.over().reach();
        return new Trial(
                new Scenario(Event.STALL, State.FIRST_CALL, Connection.PEER, Primitive.LOCK),
                new FixedReply(reply),
                timeline);
    }

    private record FixedReply(CompletableFuture<Long> reply) implements Testbed, Application {

        @Override
        public CompletableFuture<Long> submit(Call call) {
            return reply;
        }

        @Override
        public Fault start(Event event) {
            return Runnable::run;
        }

        @Override
        public Application subjects() {
            return this;
        }

        @Override
        public Application rivals() {
            return this;
        }

        @Override
        public void close() {}
    }
}
