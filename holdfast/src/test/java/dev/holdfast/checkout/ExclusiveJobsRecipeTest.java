package dev.holdfast.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.Subject;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** The queue worker drops no job, and repeats none that is done. */
class ExclusiveJobsRecipeTest extends TwoInstances {

    private static final String EXPORT = "export";

    private final RecordedJobs jobs = new RecordedJobs();
    private final ExclusiveJobs here = new ExclusiveJobs(proxied, LeaseOptions.defaults(), jobs);
    private final ExclusiveJobs there = new ExclusiveJobs(direct, LeaseOptions.defaults(), jobs);
    private final Checkout checkout = new Checkout(direct, EXPORT, LONG_TTL);

    private static final class RecordedJobs implements ExclusiveJobs.Jobs {
        final List<String> queued = new CopyOnWriteArrayList<>();
        final List<String> started = new CopyOnWriteArrayList<>();
        final Set<String> done = ConcurrentHashMap.newKeySet();
        volatile Runnable work = () -> {};
        volatile boolean queueIsDown;

        @Override
        public void enqueue(String name, String jobId) {
            if (queueIsDown) throw new IllegalStateException("the queue is down");
            queued.add(jobId);
        }

        @Override
        public boolean isDone(String jobId) {
            return done.contains(jobId);
        }

        @Override
        public void run(String jobId, LockLease lease) {
            assertThat(lease.isHeld()).isTrue();
            started.add(jobId);
            work.run();
            done.add(jobId);
        }
    }

    /** A process that starts job "a", and works until it is killed. */
    public static final class StuckWorker {
        private StuckWorker() {}

        public static void main(String[] args) throws InterruptedException {
            RecordedJobs jobs = new RecordedJobs();
            jobs.work = () -> {
                System.out.println("working");
                ProcessHandle.current().parent().orElseThrow().onExit().join();
            };
            try (Holdfast holdfast =
                    Holdfast.builder(args[0]).connectTimeout(GENEROUS).connect()) {
                LeaseOptions options = LeaseOptions.defaults().withDuration(Duration.ofSeconds(3));
                new ExclusiveJobs(holdfast, options, jobs).onMessage(EXPORT, "a");
            }
        }
    }

    private void submitAndExpire(String jobId) {
        assertThat(here.submit(EXPORT, jobId)).isTrue();
        new Checkout(direct, EXPORT, SHORT_TTL).extend(jobId);
        await().until(() -> checkout.holder().isEmpty());
    }

    @Test
    void aSecondJobIsRefusedUntilTheFirstIsDone() throws InterruptedException {
        assertThat(here.submit(EXPORT, "a")).isTrue();
        assertThat(there.submit(EXPORT, "b")).isFalse();
        there.onMessage(EXPORT, "a");
        assertThat(here.submit(EXPORT, "c")).isTrue();
        assertThat(jobs.queued).containsExactly("a", "c");
    }

    @Test
    void aDuplicateDuringTheWorkWaitsAndRunsNothing() throws InterruptedException {
        here.submit(EXPORT, "a");
        FutureTask<Boolean> duplicate = new FutureTask<>(() -> {
            there.onMessage(EXPORT, "a");
            return true;
        });
        jobs.work = () -> {
            jobs.work = () -> {};
            new Thread(duplicate).start();
            await().atMost(GENEROUS)
                    .until(() -> duplicate.isDone()
                            || !direct.inspector()
                                    .inspect(Subject.lock(EXPORT))
                                    .waiters()
                                    .isEmpty());
        };
        here.onMessage(EXPORT, "a");
        assertThat(duplicate).succeedsWithin(GENEROUS);
        assertThat(jobs.started).containsExactly("a");
    }

    @Test
    void aLateDuplicateDoesNotAffectTheNextJob() throws InterruptedException {
        here.submit(EXPORT, "a");
        there.onMessage(EXPORT, "a");
        here.submit(EXPORT, "b");
        there.onMessage(EXPORT, "a");
        assertThat(jobs.started).containsExactly("a");
        assertThat(checkout.holder()).contains("b");
    }

    @Test
    void aJobWhoseCheckoutHasExpiredTakesItAgainAndRuns() throws InterruptedException {
        submitAndExpire("a");
        jobs.work = () -> assertThat(checkout.holder()).contains("a");
        there.onMessage(EXPORT, "a");
        assertThat(jobs.done).containsExactly("a");
    }

    @Test
    void anOvertakenJobThrowsAndRunsAfterTheNewerOne() throws InterruptedException {
        submitAndExpire("a");
        here.submit(EXPORT, "b");
        assertThatThrownBy(() -> there.onMessage(EXPORT, "a"))
                .hasMessage("job a must be retried: another job holds export");
        there.onMessage(EXPORT, "b");
        there.onMessage(EXPORT, "a");
        assertThat(jobs.started).containsExactly("b", "a");
    }

    @Test
    void aJobThatThrowsKeepsItsCheckoutForTheRetry() throws InterruptedException {
        here.submit(EXPORT, "a");
        jobs.work = () -> {
            throw new ArithmeticException();
        };
        assertThatThrownBy(() -> here.onMessage(EXPORT, "a")).isInstanceOf(ArithmeticException.class);
        assertThat(checkout.holder()).contains("a");
        jobs.work = () -> {};
        there.onMessage(EXPORT, "a");
        assertThat(jobs.started).containsExactly("a", "a");
        assertThat(checkout.holder()).isEmpty();
    }

    @Test
    void aKilledWorkersJobKeepsItsCheckoutAndRunsAgain() throws IOException, InterruptedException {
        here.submit(EXPORT, "a");
        try (ChildJvm worker = ChildJvm.start(null, ChildJvm.SHORT_LIVED, StuckWorker.class, server.uri())) {
            worker.await("working", Duration.ofMinutes(1));
            worker.kill();
        }
        assertThat(here.submit(EXPORT, "b")).isFalse();
        there.onMessage(EXPORT, "a");
        assertThat(jobs.done).containsExactly("a");
        assertThat(checkout.holder()).isEmpty();
    }

    @Test
    void aRedeliveryReleasesTheCheckoutOfAJobThatIsDone() throws InterruptedException {
        here.submit(EXPORT, "a");
        jobs.done.add("a"); // the worker crashed between its commit and the release
        there.onMessage(EXPORT, "a");
        assertThat(jobs.started).isEmpty();
        assertThat(checkout.holder()).isEmpty();
    }

    @Test
    void aLostReplyToTheReleaseRepeatsNoWork() throws InterruptedException {
        here.submit(EXPORT, "a");
        try (Holdfast client = impatient()) {
            ExclusiveJobs worker = new ExclusiveJobs(client, LeaseOptions.defaults(), jobs);
            loseReplyAndConnectionAt("version_remove");
            assertThatThrownBy(() -> worker.onMessage(EXPORT, "a")).isInstanceOf(OutcomeUnknownException.class);
            proxy.pass();
            there.onMessage(EXPORT, "a");
        }
        assertThat(jobs.started).containsExactly("a");
        assertThat(checkout.holder()).isEmpty();
    }

    @Test
    void aRequestCanBeRepeatedAfterTheQueueHasFailed() {
        jobs.queueIsDown = true;
        assertThatThrownBy(() -> here.submit(EXPORT, "a")).hasMessage("the queue is down");
        assertThat(checkout.holder()).contains("a");
        jobs.queueIsDown = false;
        assertThat(there.submit(EXPORT, "a")).isTrue();
        assertThat(jobs.queued).containsExactly("a");
    }

    @Test
    void nothingIsQueuedOrRunWhileRedisIsDown() {
        try (Holdfast client = impatient()) {
            ExclusiveJobs cutOff = new ExclusiveJobs(client, LeaseOptions.defaults(), jobs);
            server.kill();
            assertThatThrownBy(() -> cutOff.submit(EXPORT, "a")).isInstanceOf(HoldfastException.class);
            assertThatThrownBy(() -> cutOff.onMessage(EXPORT, "a")).isInstanceOf(HoldfastException.class);
        }
        assertThat(jobs.queued).isEmpty();
        assertThat(jobs.started).isEmpty();
    }
}
