package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.contract.Binding;
import dev.holdfast.lock.contract.Call;
import dev.holdfast.lock.contract.Contract;
import dev.holdfast.lock.contract.FencingContract;
import dev.holdfast.lock.contract.LockContract;
import dev.holdfast.lock.contract.LockFairnessContract;
import dev.holdfast.lock.contract.LockFixture;
import dev.holdfast.lock.contract.Peer;
import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Holders that use one client library and waiters that use the other. The first client of each test uses the chosen
 * library, the next the other one, and so on alternately. As the build runs this class for each library, both
 * directions are covered.
 */
@Tag("slow") // uses both libraries by itself
@Tag("long")
class RedisMixedClientsTest {

    interface Mixed extends Binding {

        @Override
        default LockFixture open() {
            return RedisFixture.ofMixedClients();
        }
    }

    @Nested
    class Locking extends LockContract implements Mixed {}

    @Nested
    class Fairness extends LockFairnessContract implements Mixed {}

    @Nested
    class Fencing extends FencingContract implements Mixed {}

    @Nested
    class HandOver extends Contract implements Mixed {

        @Test
        @DisplayName("both client libraries use one server, so the other tests of this class are about one lock")
        void bothClientLibrariesUseTheSameServer() {
            RedisServer server = RedisServer.shared();
            try (RedisTransport one = ClientLibrary.LETTUCE.shared(server.uri()).transport();
                    RedisTransport other =
                            ClientLibrary.REDISSON.shared(server.uri()).transport()) {
                assertThat(one.getClass()).isNotEqualTo(other.getClass());
                assertThat(one.server()).isEqualTo(other.server());
            }
        }

        @Test
        void aReleaseNotifiesAWaiterOfTheOtherLibrary() {
            LeaseStore holding = fixture.store();
            LeaseStore waiting = fixture.store();
            OwnerId holder = new OwnerId("h", 1, Duration.ofSeconds(10));
            OwnerId waiter = new OwnerId("w", 1, Duration.ofSeconds(10));
            Queue<OwnerId> notified = new ConcurrentLinkedQueue<>();
            waiting.subscribe("w", listener(notified));
            await(holding.acquire(name, holder, fixture.lease().multipliedBy(20), true));
            assertThat(await(waiting.acquire(name, waiter, fixture.lease().multipliedBy(20), true)))
                    .isInstanceOf(Reply.Busy.class);
            assertThat(await(holding.leave(name, holder))).isTrue();
            fixture.eventually("the waiter is told", () -> notified.contains(waiter));
            assertThat(await(waiting.renew(name, waiter, fixture.lease()))).isTrue();
        }

        private static GrantListener listener(Queue<OwnerId> notified) {
            return new GrantListener() {
                @Override
                public void granted(String name, OwnerId owner, long grant) {
                    notified.add(owner);
                }

                @Override
                public void resumed() {}
            };
        }

        @Test
        void handOversBetweenTheLibrariesAreInOrderWithGrowingTokens() throws Exception {
            List<Peer> peers = List.of(peer(), peer(), peer(), peer());
            Queue<Long> tokens = new ConcurrentLinkedQueue<>();
            List<Call<Boolean>> calls = new ArrayList<>();
            for (Peer each : peers) {
                calls.add(call(() -> {
                    for (int i = 0; i < 25; i++) {
                        try (LockLease lease = each.lock(name, renewed()).acquire()) {
                            tokens.add(lease.fencingToken());
                        }
                    }
                    return true;
                }));
            }
            for (Call<Boolean> call : calls) assertThat(call.get()).isTrue();
            assertThat(List.copyOf(tokens)).hasSize(100).isSorted().doesNotHaveDuplicates();
        }

        @Test
        void aLostLeaseIsReportedAndAWaiterOfTheOtherLibraryIsNext() throws Exception {
            Peer holder = peer();
            Peer waiter = peer();
            LockLease first = holder.take(name, renewed());
            Call<LockLease> next = call(() -> waiter.lock(name, renewed()).acquire());
            next.blocks();
            fixture.loseEverything();
            await(first.whenLost());
            assertThat(first.isHeld()).isFalse();
            try (LockLease second = next.get()) {
                assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
            }
        }

        @Test
        void aCrashedWaiterOfOneLibraryDoesNotBlockTheOther() throws Exception {
            Peer holder = peer();
            Peer dying = peer();
            Peer patient = peer();
            LockLease first = holder.take(name, renewed());
            call(() -> dying.lock(name, renewed()).acquire()).blocks();
            Call<LockLease> next = call(() -> patient.lock(name, renewed()).acquire());
            next.blocks();
            dying.die();
            first.close();
            next.get().close();
        }
    }
}
