package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.internal.HoldfastFactory;
import dev.holdfast.lock.ConnectionStatus;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockTracer;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.memory.InMemoryMeetingStore;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** A commit under a lock that was granted between a partition and its detection. */
@Timeout(60)
class SplitBrainCommitTest {

    @EnableTransactionManagement
    static class Enabled {}

    static class Orders {
        @Locked(all = {"a", "b"})
        @Transactional("blocking")
        public void pay(Runnable work) {
            work.run();
        }

        @Locked(
                all = {"a", "b"},
                lease = "1s")
        @Transactional("blocking")
        public void payBriefly(Runnable work) {
            work.run();
        }

        @Locked(value = "a", ignoreLoss = true)
        @Transactional("blocking")
        public void payAnyway(Runnable work) {
            work.run();
        }

        @Locked(value = "a", lease = "1s")
        @Transactional("reactive")
        public Mono<Void> payLater(Runnable work) {
            return Mono.fromRunnable(work);
        }
    }

    private final FaultyStore store = new FaultyStore(new InMemoryLeaseStore(TimeSource.system()));
    private final AtomicInteger commits = new AtomicInteger();

    @AutoClose
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    private Orders orders;

    @BeforeEach
    void start() {
        Transactions blocking = new Transactions();
        blocking.atCommit(commits::incrementAndGet);
        context.registerBean("blocking", Transactions.class, () -> blocking);
        context.registerBean("reactive", ReactiveTransactionTest.Manager.class);
        context.registerBean(
                Holdfast.class,
                () -> HoldfastFactory.open(new HoldfastFactory.Environment(
                        store,
                        new InMemoryCounterStore(),
                        new InMemoryMeetingStore(),
                        () -> ConnectionStatus.CONNECTED,
                        TimeSource.system(),
                        Thread::startVirtualThread,
                        _ -> LockTracer.Trail.NONE,
                        "shop")));
        context.register(Enabled.class, Orders.class, Beans.Client.class);
        context.refresh();
        orders = context.getBean(Orders.class);
    }

    private void partition(Duration untilSuccessor) {
        store.fault(Verb.RENEW, Fault.REFUSED);
        store.cutOff(untilSuccessor);
    }

    @Test
    void aLastingPartitionRollsBack() {
        assertThatThrownBy(() -> orders.payBriefly(() -> partition(Duration.ZERO)))
                .isInstanceOf(LeaseLostException.class);
        assertThat(commits).hasValue(0);
    }

    @Test
    void soDoesOneAfterAnEarlierPartition() {
        orders.pay(() -> store.cutOff(Duration.ZERO));
        assertThatThrownBy(() -> orders.payBriefly(() -> {
                    assertThat(HeldLeases.all()).noneMatch(SharedLease::isInSplitBrain);
                    partition(Duration.ZERO);
                }))
                .isInstanceOf(LeaseLostException.class);
        assertThat(commits).hasValue(1);
    }

    @Test
    void aReactiveTransactionRollsBackToo() {
        assertThatThrownBy(() -> orders.payLater(() -> partition(Duration.ZERO)).block())
                .isInstanceOf(LeaseLostException.class);
    }

    @Test
    void aShortPartitionOnlyDelaysTheCommit() {
        CompletableFuture<Void> call = CompletableFuture.runAsync(() -> orders.pay(() -> partition(Duration.ZERO)));
        Awaitility.await().until(() -> store.count(Verb.RENEW) > 1);
        assertThat(commits).hasValue(0);
        store.fault(Verb.RENEW, Fault.NONE);
        call.join();
        assertThat(commits).hasValue(1);
    }

    @Test
    void aCommitBeforeTheOtherSideCanGrantSendsNothing() {
        orders.pay(() -> partition(Duration.ofMinutes(1)));
        assertThat(commits).hasValue(1);
        assertThat(store.count(Verb.RENEW)).isZero();
    }

    @Test
    void ignoreLossCommits() {
        orders.payAnyway(() -> partition(Duration.ZERO));
        assertThat(commits).hasValue(1);
    }
}
