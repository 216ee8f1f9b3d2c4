package dev.holdfast.redis.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.failover.FakeSentinelGroup.Client;
import dev.holdfast.redis.testing.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Round trips above the command timeout, and connections that only look like that. */
class SlowLinkTest {

    private final FakeSentinelGroup group = new FakeSentinelGroup();
    private final Client client = group.client();

    private void slowDown(long millis) {
        Duration roundTrip = Duration.ofMillis(millis);
        client.toOld.roundTrip(roundTrip);
        client.toNext.roundTrip(roundTrip);
        client.toSentinels.forEach(link -> link.roundTrip(roundTrip));
    }

    @ParameterizedTest
    @ValueSource(longs = {2_100, 2_500, 5_000, 15_000})
    void everyRenewalSucceedsAndTheConnectionIsKept(long roundTrip) {
        slowDown(roundTrip);
        List<CompletableFuture<List<String>>> renewals = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            // The role check of this command times out; the renewal must not depend on it.
            assertThat(client.grant()).isNotNull();
            renewals.add(client.renew());
            group.advance(i % 2 == 0 ? 3_000 : 10_000);
        }
        group.advance(roundTrip);
        assertThat(renewals).allSatisfy(each -> assertThat(each).isCompleted());
        assertThat(client.toOld.drops()).isZero();
    }

    @Test
    void otherCommandsStillTimeOut() {
        slowDown(5_000);
        CompletableFuture<List<String>> grant = client.grant();
        group.advance(2_300);
        assertThat(grant).isDone();
        assertThat(Stages.failure(grant)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void renewalsFollowAFailover() {
        slowDown(2_500);
        group.advance(5_000);
        group.promote(0, 1, 2);
        group.advance(10_000);
        CompletableFuture<List<String>> renewal = client.renew();
        group.advance(4_000);
        assertThat(renewal).isCompletedWithValue(List.of(group.next.address.toString()));
    }

    @Test
    void aDeadConnectionIsReplacedAfterOneCommandTimeout() {
        client.toOld.forgetConnections();
        CompletableFuture<List<String>> lost = client.renew();
        group.advance(2_600);
        assertThat(lost).isCompletedExceptionally();
        CompletableFuture<List<String>> next = client.renew();
        group.advance(20);
        assertThat(next).isCompleted();
    }

    @Test
    void aSilentServerGetsOnlyRenewalsAndIsDroppedInTheEnd() {
        client.toOld.blackhole();
        CompletableFuture<List<String>> renewal = client.renew();
        group.advance(3_000);
        assertThat(client.transport.connectionStatus().connected()).isFalse();
        assertThat(Stages.failure(client.grant())).isInstanceOf(BackendUnavailableException.class);
        assertThat(renewal).isNotDone();

        group.advance(18_000);
        assertThat(renewal).isCompletedExceptionally();
        assertThat(client.toOld.drops()).isEqualTo(1);
    }
}
