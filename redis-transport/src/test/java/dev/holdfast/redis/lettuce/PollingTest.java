package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lettuce.core.resource.Transports;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SelectStrategy;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When an event loop looks for work, and when it sleeps. */
class PollingTest {

    private static final long NEAR = 40_000;
    private static final long FAR = 500_000;

    private long now;
    private final Polling polling = new Polling(() -> now);

    private int ask(int ready, boolean hasTasks) {
        try {
            return polling.calculateStrategy(() -> ready, hasTasks);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Lets the loop wait for so long, and returns for how long it has polled. */
    private long waitFor(long nanos, boolean reply) {
        long since = now;
        boolean polls = true;
        while (polls && now - since < nanos) {
            polls = ask(0, false) == SelectStrategy.CONTINUE;
            if (polls) now += 1000;
        }
        long polled = now - since;
        now = since + nanos;
        if (polls) assertThat(ask(reply ? 1 : 0, !reply)).isEqualTo(reply ? 1 : 0);
        return polled;
    }

    /** For how long the loop has polled in the last of many commands: for the reply, and for the next command. */
    private List<Long> polled(long untilReply, long untilCommand, boolean alone) {
        List<Long> polled = List.of();
        for (int i = 0; i < 200; i++) {
            long forReply = waitFor(untilReply, true);
            Polling.replied(alone);
            polled = List.of(forReply, waitFor(untilCommand, false));
        }
        return polled;
    }

    @Test
    void anIdleLoopSleepsAtOnce() {
        assertThat(ask(0, false)).isEqualTo(SelectStrategy.SELECT);
    }

    @Test
    void pollsOnlyForWhatComesSoon() {
        assertThat(polled(NEAR, NEAR, true)).containsExactly(NEAR, NEAR);
        assertThat(polled(FAR, NEAR, true)).containsExactly(0L, NEAR);
        assertThat(polled(NEAR, FAR, true)).containsExactly(NEAR, 0L);
        assertThat(polled(FAR, FAR, true)).containsExactly(0L, 0L);
    }

    @Test
    void sleepsWhenNothingComesForAWhile() {
        polled(NEAR, NEAR, true);
        assertThat(waitFor(FAR, true)).isEqualTo(Polling.LONGEST);
    }

    @Test
    void neverPollsWhileSeveralCommandsAreUnderWay() {
        assertThat(polled(NEAR, NEAR, false)).containsExactly(0L, 0L);
    }

    @Test
    void theClientsOfThisLibraryUseIt() {
        assumeThat(Runtime.getRuntime().availableProcessors()).isGreaterThan(1);
        SharedEventLoop eventLoop = new SharedEventLoop();
        try {
            assertThat(eventLoop.acquire().eventLoopGroupProvider()).isInstanceOf(PollingEventLoops.class);
        } finally {
            eventLoop.release();
        }
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the shutdown
    void theEventLoopsAskIt() throws InterruptedException {
        CountDownLatch asked = new CountDownLatch(1);
        PollingEventLoops loops = new PollingEventLoops(1, DefaultThreadFactory::new, () -> (selectNow, hasTasks) -> {
            asked.countDown();
            return hasTasks ? selectNow.get() : SelectStrategy.SELECT;
        });
        try {
            EventLoopGroup group = loops.allocate(Transports.eventLoopGroupClass());
            group.execute(() -> {});
            assertThat(asked.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            loops.shutdown(0, 0, TimeUnit.SECONDS);
        }
    }
}
