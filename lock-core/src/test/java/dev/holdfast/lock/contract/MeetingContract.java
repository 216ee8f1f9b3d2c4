package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.meeting.Meetings;
import dev.holdfast.lock.testing.FaultyMeetingStore;
import dev.holdfast.lock.testing.TestSeed;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** The base of the latch and barrier contracts. */
@Timeout(120)
public abstract class MeetingContract {

    /** A client with its connection to the store. */
    protected record Guest(Meetings meetings, FaultyMeetingStore wire) {}

    protected static final Duration PATIENCE = Duration.ofSeconds(1);

    private final List<Guest> guests = new ArrayList<>();
    private final List<Call<?>> calls = new ArrayList<>();

    /** A name that no other test uses. */
    protected final String name = "meeting {%} " + TestSeed.uniqueName();

    protected MeetingFixture fixture;
    protected LockFixture world;

    /** Opens the fixture for one test. */
    protected abstract MeetingFixture open() throws Exception;

    @BeforeEach
    void openFixture() throws Exception {
        fixture = open();
        world = fixture.world();
    }

    @AfterEach
    void closeEverything() {
        for (Call<?> call : calls) call.thread().interrupt();
        for (Guest guest : guests) guest.wire().fault(FaultyMeetingStore.Fault.NONE);
        try {
            for (Guest guest : guests) call(() -> close(guest));
            world.eventually("clients and threads end", () -> calls.stream().allMatch(Call::isDone));
        } finally {
            world.close();
        }
    }

    private static boolean close(Guest guest) {
        guest.meetings().close();
        return true;
    }

    /** Opens another client. */
    protected Guest guest() {
        FaultyMeetingStore wire = new FaultyMeetingStore(fixture.stores().get());
        Meetings.Builder settings = Meetings.builder(wire).time(world.time()).patience(PATIENCE);
        if (fixture.callbacks() != null) settings.callbacks(fixture.callbacks());
        Guest guest = new Guest(settings.build(), wire);
        guests.add(guest);
        return guest;
    }

    /** Runs {@code body} in a thread of its own. */
    protected <T> Call<T> call(Callable<T> body) {
        Call<T> call = new Call<>(world, body);
        calls.add(call);
        return call;
    }

    /** Waits for the stage, and returns its result. */
    protected <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        world.eventually("the stage completes", future::isDone);
        return future.join();
    }

    /** Waits for the stage to fail, and returns the cause. */
    protected Throwable failure(CompletionStage<?> stage) {
        CompletableFuture<?> future = stage.toCompletableFuture();
        world.eventually("the stage fails", future::isDone);
        try {
            throw new AssertionError("no failure, but " + future.join());
        } catch (CompletionException e) {
            return e.getCause();
        }
    }

    protected static boolean isDone(CompletionStage<?> stage) {
        return stage.toCompletableFuture().isDone();
    }

    /** Asserts that one poll ends a wait whose notification was lost. The interval is checked in virtual time only. */
    protected void endsWithTheNextPoll(Guest guest, CompletionStage<?> wait, Duration interval) {
        int before = guest.wire().questions();
        if (world.time() instanceof VirtualTime) {
            assertThat(isDone(wait)).as("done without a poll").isFalse();
            world.passes(interval);
            assertThat(isDone(wait)).as("done after one poll interval").isTrue();
        }
        await(wait);
        // In real time, the poll may have been sent before this method was called.
        assertThat(guest.wire().questions() - before).as("polls").isLessThanOrEqualTo(1);
    }

    /** Waits until the client has sent another request to the store. */
    protected void asks(Guest guest) {
        int before = guest.wire().questions();
        world.eventually("the client asks", () -> guest.wire().questions() > before);
    }
}
