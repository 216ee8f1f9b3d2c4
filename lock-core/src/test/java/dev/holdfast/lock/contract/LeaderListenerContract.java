package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.election.LeaderListener;
import dev.holdfast.lock.election.Leadership;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Listeners of an election that are slow, throw, or call the election. */
public abstract class LeaderListenerContract extends ElectionContract {

    @Test
    void aListenerThatThrowsHasNoEffect() {
        List<String> heard = new CopyOnWriteArrayList<>();
        Candidacy first = candidate(
                peer(),
                lasting(),
                settings -> settings.listener(new LeaderListener() {
                    @Override
                    public void onElected(long epoch) {
                        heard.add("elected");
                        throw new IllegalStateException("a fault of the test's listener");
                    }

                    @Override
                    public void onLost(long epoch, Optional<LossCause> cause) {
                        heard.add("lost");
                        throw new AssertionError("a fault of the test's listener");
                    }
                }));
        first.campaigns().comesToLead().election.resign();
        first.campaigns().comesToLead().election.resign();
        fixture.eventually("all is heard", () -> heard.size() == 4);
        assertThat(heard).containsExactly("elected", "lost", "elected", "lost");
    }

    @Test
    @DisplayName(
            "a slow onElected is followed by its onLost, delays no loss, and the next leader for the grace at most, and overlaps with no other call")
    void aSlowListenerDelaysOnlyItself() throws Exception {
        CountDownLatch goOn = new CountDownLatch(1);
        List<String> heard = new CopyOnWriteArrayList<>();
        Candidacy slow = candidate(
                peer(),
                renewed(),
                settings -> settings.callbacks(threads()).grace(leases(0.1)).listener(new LeaderListener() {
                    @Override
                    public void onElected(long epoch) {
                        heard.add("elected " + epoch);
                        uninterruptibly(goOn);
                        heard.add("went on " + epoch);
                    }

                    @Override
                    public void onLost(long epoch, Optional<LossCause> cause) {
                        heard.add("lost " + epoch);
                    }
                }));
        slow.campaigns().comesToLead();
        long first = epoch(slow);
        slow.peer.clock().stall();
        Candidacy other = candidate().campaigns().comesToLead();
        slow.peer.clock().resume();
        assertThat(slow.leads()).isFalse();
        other.election.resign();
        long second = epoch(slow.comesToLead());
        await(slow.election.resignAsync());
        assertThat(heard).containsExactly("elected " + first);
        goOn.countDown();
        fixture.eventually("all is heard", () -> heard.size() == 6);
        assertThat(heard)
                .containsExactly(
                        "elected " + first,
                        "went on " + first,
                        "lost " + first,
                        "elected " + second,
                        "went on " + second,
                        "lost " + second);
    }

    private static void uninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aListenerMayUseTheElection() {
        List<Candidacy> self = new CopyOnWriteArrayList<>();
        List<Boolean> led = new CopyOnWriteArrayList<>();
        Candidacy shy = candidate(
                peer(),
                lasting(),
                settings -> settings.listener(new LeaderListener() {
                    @Override
                    public void onElected(long epoch) {
                        led.add(self.get(0).leads());
                        self.get(0).election.resign();
                        led.add(self.get(0).leads());
                    }
                }));
        self.add(shy);
        shy.campaigns();
        fixture.eventually("it has resigned", () -> led.size() == 2);
        assertThat(led).containsExactly(true, false);
        becomesFree(name);
    }

    /** The ways in which a leader ends its leadership itself. */
    enum Ending {
        ELECTION_CLOSED,
        CLIENT_CLOSED,
        TASK_RETURNED
    }

    @ParameterizedTest
    @EnumSource
    void theNextLeaderIsElectedAfterOnLostHasReturned(Ending ending) throws Exception {
        CountDownLatch taskEnds = new CountDownLatch(1);
        CountDownLatch stopping = new CountDownLatch(1);
        CountDownLatch stopped = new CountDownLatch(1);
        Candidacy old = candidate(
                peer(settings -> settings.patience(Duration.ofMinutes(1))),
                lasting(),
                settings -> settings.callbacks(threads())
                        .grace(Duration.ofMinutes(1))
                        .listener(new LeaderListener() {
                            @Override
                            public void onLost(long epoch, Optional<LossCause> cause) {
                                stopping.countDown();
                                uninterruptibly(stopped);
                            }
                        }));
        old.election.runWhileLeader(threads(), leadership -> taskEnds.await());
        old.comesToLead();
        Candidacy next = candidate().campaigns();
        Call<Duration> end = call(() -> {
            long began = TimeSource.system().nanos();
            if (ending == Ending.ELECTION_CLOSED) old.election.close();
            else if (ending == Ending.CLIENT_CLOSED) old.peer.locks().close();
            else taskEnds.countDown();
            return Duration.ofNanos(TimeSource.system().nanos() - began);
        });
        fixture.eventually("onLost runs", () -> stopping.getCount() == 0);
        fixture.during(leases(0.3), "nobody leads", () -> !old.leads() && !next.leads());
        if (ending == Ending.ELECTION_CLOSED) assertThat(end.isDone()).isFalse();
        // A client waits for 2 s of real time, which the virtual time above can outlast on a busy machine.
        if (ending == Ending.CLIENT_CLOSED && end.isDone())
            assertThat(end.get()).isGreaterThanOrEqualTo(Duration.ofSeconds(2));
        stopped.countDown();
        next.comesToLead();
        end.get();
    }

    @Test
    void theOnlyCallbackThreadMayResignWithoutWaitingForTheGrace() {
        ExecutorService only = Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(task);
            fixture.started(thread);
            return thread;
        });
        try {
            Candidacy leader = candidate(
                    peer(), lasting(), settings -> settings.callbacks(only).grace(Duration.ofHours(1)));
            long epoch = epoch(leader.campaigns().comesToLead());
            fixture.eventually("it has heard", () -> !leader.heard.isEmpty());
            await(CompletableFuture.runAsync(leader.election::resign, only));
            assertThat(leader.heard).containsExactly("elected " + epoch, "lost " + epoch);
        } finally {
            only.shutdown();
        }
    }

    @Test
    void aLeaderHearsAReleaseRequestAndMayHandOver() {
        fixture.inspects();
        List<String> heard = new CopyOnWriteArrayList<>();
        CompletableFuture<Leadership> leading = new CompletableFuture<>();
        CountDownLatch handOver = new CountDownLatch(1);
        LeaderListener listener = new LeaderListener() {
            @Override
            public void onReleaseRequested(long epoch, String by) {
                heard.add(epoch + " " + by);
            }
        };
        Candidacy old =
                candidate(peer(), lasting(), settings -> settings.listener(new LeaderListener() {}.andThen(listener)));
        old.election.runWhileLeader(threads(), leadership -> {
            leading.complete(leadership);
            handOver.await();
        });
        Leadership leadership = await(leading);
        Candidacy next = candidate().campaigns();
        await(peer().locks().inspector().requestReleaseAsync(Kind.LOCK, name, "operator"));
        assertThat(await(leadership.whenReleaseRequested())).isEqualTo("operator");
        fixture.eventually("the listener has heard", () -> !heard.isEmpty());
        assertThat(heard).containsExactly(leadership.epoch() + " operator");
        assertThat(old.leads()).isTrue();
        handOver.countDown();
        next.comesToLead();
    }
}
