package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.AskedAt;
import dev.holdfast.lock.spi.OwnerId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreFootprintTest extends PartFixture {

    private final OwnerId owner = newOwner();
    private final StoreFootprint footprint = new StoreFootprint(services, NAME, owner);
    private final List<Runnable> actions = new ArrayList<>();
    private final CompletableFuture<Boolean> removed = new CompletableFuture<>();

    @Test
    void aRequestThatWasNotExecutedNeedsNoUndo() {
        fail(BackendUnavailableException.transientFailure("down", null));
        footprint.undo(false, removed, actions);
        assertThat(actions).isEmpty();
        assertThat(removed).isCompleted();
    }

    @Test
    void anUnknownOutcomeIsUndoneWhateverFollowsIt() {
        acquire(owner);
        fail(new OutcomeUnknownException("no reply", null));
        fail(BackendUnavailableException.transientFailure("down", null));
        undo();
        assertThat(holds(owner)).isFalse();
    }

    @Test
    void anEarlierIdIsUndoneToo() {
        footprint.recordRequest(LEASE, false);
        footprint.recordReply(acquire(owner));
        footprint.replaceOwner();
        footprint.switchOwner(actions);
        assertThat(footprint.owner()).isNotEqualTo(owner);
        undo();
        assertThat(holds(owner)).isFalse();
    }

    private void fail(RuntimeException why) {
        footprint.recordRequest(LEASE, true);
        footprint.recordFailure(why instanceof OutcomeUnknownException);
        footprint.countFailure(AskedAt.now(time), why);
    }

    private void undo() {
        footprint.undo(false, removed, actions);
        actions.forEach(Runnable::run);
        assertThat(removed).isCompleted();
    }
}
