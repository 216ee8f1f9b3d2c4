package dev.holdfast.examples.demo.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Page;
import dev.holdfast.examples.common.Page.Answer;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.demo.orders.OrderFile;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Disturbs real workers by hand, as the page's buttons do. */
@Timeout(300)
final class WorkerFaultsTest {

    private volatile LiveState last;

    private CompletableFuture<LiveState> running;

    private void awaits(Predicate<LiveState> condition) {
        await().atMost(Duration.ofSeconds(90)).until(() -> {
            if (running.isDone()) throw new AssertionError("it is over: " + running.join());
            return last != null && condition.test(last);
        });
    }

    private static String worker(LiveState state, int worker) {
        return state.workers().get(worker - 1).state();
    }

    private static boolean works(LiveState state, int worker) {
        return state.phase().equals("running")
                && worker(state, worker).equals("running")
                && state.workers().get(worker - 1).totals().operations() > 0;
    }

    @Tag("demo")
    @Test
    void workersAreDisturbedByHandAndEverythingIsStillExact() throws Exception {
        Settings settings =
                new Settings(Servers::start, 3, 3, 300, 1_500, 200, false, false, false, OrderFile.sample());
        try (Run run = Run.prepare(settings)) {
            Page.Buttons manualFaults = run.buttons();
            assertThat(manualFaults.press("1/kill").done())
                    .as("before it began")
                    .isFalse();
            running = CompletableFuture.supplyAsync(() -> execute(run));
            awaits(state -> works(state, 1) && works(state, 2) && works(state, 3));
            disturb(manualFaults);
            run.cutShort();
            LiveState result = running.get();
            assertThat(result.verdict())
                    .filteredOn(finding -> !finding.passed())
                    .isEmpty();
            assertDone(result);
            assertThat(manualFaults.press("3/pause").done()).as("after its end").isFalse();
        }
    }

    private void disturb(Page.Buttons manualFaults) throws InterruptedException {
        assertRefused(manualFaults.press("1/resume"), "worker 1 is not paused");
        assertRefused(manualFaults.press("4/kill"), "there is no worker 4");
        assertThat(manualFaults.press("1/pause").done()).isTrue();
        awaits(state -> worker(state, 1).equals("paused"));
        assertRefused(manualFaults.press("1/pause"), "worker 1 is already paused");
        double pausedAt = last.elapsed();
        long before = last.workers().get(0).totals().operations();
        awaits(state -> works(state, 2) && state.elapsed() > pausedAt + 2);
        assertThat(last.workers().get(0).totals().operations())
                .as("what it does while it is stopped")
                .isEqualTo(before);
        assertThat(manualFaults.press("1/resume").done()).isTrue();
        awaits(state -> works(state, 1) && state.workers().get(0).totals().operations() > before);
        assertThat(manualFaults.press("2/kill").done()).isTrue();
        awaits(state -> worker(state, 2).equals("killed"));
        assertRefused(manualFaults.press("2/resume"), "worker 2 is not running, but killed");
        assertThat(manualFaults.press("1/pause").done()).isTrue();
        assertThat(manualFaults.press("1/kill").done()).as("also a paused one").isTrue();
        assertRefused(manualFaults.press("3/kill"), "worker 3 is the last worker and has to finish the orders");
        assertThat(manualFaults.press("3/pause").done()).isTrue();
    }

    private static void assertRefused(Answer answer, String text) {
        assertThat(answer).isEqualTo(new Answer(false, text));
    }

    private static void assertDone(LiveState result) {
        assertThat(result.workers()).extracting(LiveState.Worker::state).containsExactly("killed", "killed", "done");
        Finding finding = result.verdict().stream()
                .filter(one -> one.name().equals("manual faults"))
                .findFirst()
                .orElseThrow();
        assertThat(finding.details()).hasSize(7).last().isEqualTo("worker 3 resumed at the end of the run");
        List<LiveState.Event> events = result.events();
        assertThat(events).extracting(LiveState.Event::kind).contains("pause", "resume", "kill");
    }

    @Test
    void whatWasToBeShownIsLeftOutWhenTooFewAreLeft() throws Exception {
        LiveState.Facts facts = new LiveState.Facts(2, 1, 20, 2_000, "redis", "orders", 1, List.of());
        RunState runState = new RunState(facts, List.of(), hold -> {});
        for (int worker = 1; worker <= 2; worker++) {
            runState.started(worker, worker);
            runState.mark(worker, worker == 1 ? "killed" : "running", "kill", "by hand", null);
        }
        Finding finding = new WorkerFaults(runState, null, null, 2_000).kill();
        assertThat(finding.passed()).isTrue();
        assertThat(finding.skipped()).isTrue();
        assertThat(finding.text()).startsWith("skipped");
    }

    @Test
    void aHoldThatEndsRightAfterItWasSeenIsNoTimeout() throws Exception {
        AtomicBoolean held = new AtomicBoolean(true);
        WorkerFaults faults = new WorkerFaults(null, null, null, 2_000);
        assertThat(faults.awaits(null, () -> held.getAndSet(false))).isTrue();
    }

    private LiveState execute(Run run) {
        try {
            return run.execute(state -> last = state);
        } catch (DemoException | InterruptedException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
