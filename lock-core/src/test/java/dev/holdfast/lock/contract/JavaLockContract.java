package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A distributed lock as a {@link java.util.concurrent.locks.Lock}. */
public abstract class JavaLockContract extends Contract {

    private boolean isFree() {
        return peer().lock(name, renewed()).tryAcquire().map(LockLease::release).isPresent();
    }

    @Test
    void aStepOfTheWallClockEndsNoHold() {
        Peer peer = peer();
        DistributedLock lock = peer.lock(name, renewed().withDuration(leases(40)));
        lock.asJavaLock().lock();
        CompletionStage<LockLease> next = peer().lock(name, renewed()).acquireAsync();
        long token = lock.currentLease().orElseThrow().fencingToken();
        peer.clock().jumpWall(leases(80));
        assertThat(lock.currentLease()).isPresent();
        lock.asJavaLock().lock();
        assertThat(lock.currentLease().orElseThrow().fencingToken()).isEqualTo(token);
        lock.asJavaLock().unlock();
        fixture.during(leases(0.1), "the outer hold goes on", () -> !isDone(next));
        lock.asJavaLock().unlock();
        assertThat(await(next).isHeld()).isTrue();
    }

    @Test
    @DisplayName("a nested hold is counted locally, per thread, and costs no round trip")
    void nestedLocksAreCounted() {
        Peer peer = peer();
        Lock lock = peer.lock(name, manual()).asJavaLock();
        assertThat(peer.wire().calls()).isEmpty();
        lock.lock();
        int calls = peer.wire().calls().size();
        lock.lock();
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        lock.unlock();
        assertThat(peer.wire().calls()).hasSize(calls);
        assertThat(isFree()).isFalse();
        lock.unlock();
        assertThat(isFree()).isTrue();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void theCurrentLeaseIsThatOfTheThreadWhileItHolds() throws Exception {
        Peer peer = peer();
        DistributedLock lock = peer.lock(name, lasting());
        assertThat(lock.currentLease()).isEmpty();
        lock.asJavaLock().lock();
        LockLease lease = lock.currentLease().orElseThrow();
        int calls = peer.wire().calls().size();
        lock.asJavaLock().lock();
        assertThat(peer.lock(name, manual()).currentLease()).containsSame(lease);
        assertThat(call(lock::currentLease).get()).isEmpty();
        lock.asJavaLock().unlock();
        assertThat(lock.currentLease()).containsSame(lease);
        assertThat(peer.wire().calls()).hasSize(calls);
        lock.asJavaLock().unlock();
        assertThat(lock.currentLease()).isEmpty();

        lock.asJavaLock().lock();
        assertThat(lock.currentLease().orElseThrow().fencingToken()).isGreaterThan(lease.fencingToken());
        peer.locks().close();
        assertThat(lock.currentLease()).isEmpty();
    }

    @Test
    void allViewsOfANameShareTheirCount() throws Exception {
        Peer peer = peer();
        Lock one = peer.lock(name, lasting()).asJavaLock();
        Lock two = peer.lock(name, manual()).asJavaLock();
        one.lock();
        two.lock();
        assertThat(two.tryLock(1, TimeUnit.SECONDS)).isTrue();
        two.lockInterruptibly();
        for (int i = 0; i < 3; i++) one.unlock();
        assertThat(isFree()).isFalse();
        two.unlock();
        assertThat(isFree()).isTrue();
    }

    @Test
    void viewsOfOtherNamesAndClientsHaveTheirOwnCount() {
        Peer peer = peer();
        peer.lock(name, lasting()).asJavaLock().lock();
        assertThat(peer.lock(name + "2", lasting()).asJavaLock().tryLock()).isTrue();
        assertThat(peer().lock(name, lasting()).asJavaLock().tryLock()).isFalse();
        assertThatThrownBy(() -> peer().lock(name, lasting()).asJavaLock().unlock())
                .isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    @DisplayName("another thread can neither unlock nor enter")
    void anotherThreadCannotUnlock() throws Exception {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        lock.lock();
        assertThat(call(() -> {
                            lock.unlock();
                            return true;
                        })
                        .failure())
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining(name);
        assertThat(call(() -> lock.tryLock()).get()).isFalse();
        assertThat(call(() -> lock.tryLock(1, TimeUnit.MILLISECONDS)).get()).isFalse();
        assertThat(isFree()).isFalse();
        lock.unlock();
        assertThat(call(() -> lock.tryLock()).get()).isTrue();
    }

    @Test
    void aLeaseOfTheSameClientDoesNotBelongToTheThread() {
        Peer peer = peer();
        LockLease lease = peer.take(name, lasting());
        Lock lock = peer.lock(name, lasting()).asJavaLock();
        assertThat(lock.tryLock()).isFalse();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        lease.close();
        assertThat(lock.tryLock()).isTrue();
    }

    @Test
    void aWaitOfZeroOrLessIsASingleAttempt() throws Exception {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        assertThat(lock.tryLock(0, TimeUnit.SECONDS)).isTrue();
        lock.unlock();
        assertThat(lock.tryLock(-5, TimeUnit.DAYS)).isTrue();
        Lock other = peer().lock(name, lasting()).asJavaLock();
        assertThat(other.tryLock(0, TimeUnit.SECONDS)).isFalse();
        assertThat(other.tryLock(Long.MIN_VALUE, TimeUnit.NANOSECONDS)).isFalse();
        lock.unlock();
    }

    @Test
    @DisplayName("the longest wait does not overflow")
    void theLongestWaitDoesNotOverflow() throws Exception {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        assertThat(lock.tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
        lock.unlock();
        assertThatNullPointerException().isThrownBy(() -> lock.tryLock(1, null)).withMessageContaining("unit");
    }

    @Test
    void aWaitingThreadIsWokenByUnlock() throws Exception {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        Lock other = peer().lock(name, lasting()).asJavaLock();
        lock.lock();
        Call<Boolean> waiter = call(() -> {
            other.lock();
            other.unlock();
            return true;
        });
        waiter.blocks();
        lock.unlock();
        assertThat(waiter.get()).isTrue();
        assertThat(isFree()).isTrue();
    }

    @Test
    @DisplayName("lock() continues to wait when interrupted, and sets the interrupt flag again")
    void lockIgnoresInterruptsAndKeepsTheFlag() throws Exception {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        Lock other = peer().lock(name, lasting()).asJavaLock();
        lock.lock();
        Call<Boolean> waiter = call(() -> {
            other.lock();
            boolean flag = Thread.currentThread().isInterrupted();
            other.unlock();
            return flag && Thread.interrupted();
        });
        waiter.blocks();
        waiter.thread().interrupt();
        fixture.during(leases(0.5), "it waits on", () -> !waiter.isDone());
        lock.unlock();
        assertThat(waiter.get()).isTrue();
        assertThat(isFree()).isTrue();
    }

    @Test
    void interruptibleMethodsAreInterrupted() throws Exception {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        Lock other = peer().lock(name, lasting()).asJavaLock();
        lock.lock();
        Call<Boolean> waiter = call(() -> {
            other.lockInterruptibly();
            return true;
        });
        Call<Boolean> timed = call(() -> other.tryLock(1, TimeUnit.DAYS));
        waiter.blocks();
        timed.blocks();
        waiter.thread().interrupt();
        timed.thread().interrupt();
        assertThat(waiter.failure()).isInstanceOf(InterruptedException.class);
        assertThat(timed.failure()).isInstanceOf(InterruptedException.class);
        lock.unlock();
        assertThat(isFree()).isTrue();
    }

    @Test
    void aSetInterruptFlagInterruptsEvenAThreadThatHolds() throws Exception {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        assertThat(call(() -> {
                            lock.lock();
                            Thread.currentThread().interrupt();
                            try {
                                lock.lockInterruptibly();
                                return false;
                            } catch (InterruptedException expected) {
                                lock.unlock();
                                return !Thread.currentThread().isInterrupted();
                            }
                        })
                        .get())
                .isTrue();
        assertThat(isFree()).isTrue();
    }

    @Test
    @DisplayName("unlock works on an interrupted thread and keeps its flag")
    void unlockWorksOnAnInterruptedThread() throws Exception {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        assertThat(call(() -> {
                            lock.lock();
                            Thread.currentThread().interrupt();
                            lock.unlock();
                            return Thread.interrupted();
                        })
                        .get())
                .isTrue();
        assertThat(isFree()).isTrue();
    }

    @Test
    @DisplayName("the outermost unlock of a lost hold reports the loss, and the thread may lock again")
    void theOutermostUnlockOfALostHoldFails() {
        Lock lock = peer().lock(name, manual()).asJavaLock();
        lock.lock();
        lock.lock();
        fixture.passes(leases(1.1));
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class).hasMessageContaining(name);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        lock.lock();
        assertThat(isFree()).isFalse();
        lock.unlock();
    }

    @Test
    @DisplayName(
            "A lost hold can be locked again by every method; the frame that lost it is notified by its own unlock")
    void aLostHoldCanBeLockedAgain() throws Exception {
        Lock lock = peer().lock(name, manual()).asJavaLock();
        List<Callable<Boolean>> operations = List.of(
                () -> {
                    lock.lock();
                    return true;
                },
                () -> {
                    lock.lockInterruptibly();
                    return true;
                },
                lock::tryLock,
                () -> lock.tryLock(1, TimeUnit.SECONDS));
        for (Callable<Boolean> operation : operations) {
            lock.lock();
            fixture.passes(leases(1.1));
            assertThat(operation.call()).isTrue();
            assertThat(isFree()).isFalse();
            lock.unlock();
            assertThat(isFree()).isTrue();
            assertThatThrownBy(lock::unlock)
                    .isInstanceOf(LeaseLostException.class)
                    .hasMessageContaining(name);
            assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        }
    }

    @Test
    @DisplayName("Each unlock ends the innermost frame, whichever hold that frame belongs to")
    void nestedUnlocksEndTheInnermostHoldFirst() {
        Lock lock = peer().lock(name, manual()).asJavaLock();
        for (int frames : new int[] {2, 1, 1, 3}) {
            for (int i = 0; i < frames; i++) lock.lock();
            fixture.passes(leases(1.1));
        }
        lock.lock();
        lock.lock();
        lock.unlock();
        assertThat(isFree()).isFalse();
        lock.unlock();
        assertThat(isFree()).isTrue();
        for (int frames : new int[] {3, 1, 1, 2}) {
            for (int i = 1; i < frames; i++) lock.unlock();
            assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void aLostLockThatAnotherClientHoldsCannotBeLockedAgain() {
        Lock lock = peer().lock(name, manual()).asJavaLock();
        lock.lock();
        LockLease next = await(peer().lock(name, lasting()).acquireAsync());
        assertThat(lock.tryLock()).isFalse();
        assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
        assertThat(next.isHeld()).isTrue();
        next.close();
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        assertThat(isFree()).isTrue();
    }

    @Test
    void anUnlockDoesNotAffectTheNextHolder() {
        Lock lock = peer().lock(name, manual()).asJavaLock();
        lock.lock();
        LockLease next = await(peer().lock(name, lasting()).acquireAsync());
        assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
        assertThat(next.isHeld()).isTrue();
        assertThat(isFree()).isFalse();
    }

    @Test
    void conditionsAreNotSupported() {
        Lock lock = peer().lock(name, lasting()).asJavaLock();
        assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    @DisplayName("the lock of a thread that ends without unlock is not renewed beyond the maximum hold")
    void theMaximumHoldBoundsAThreadThatEndsWithoutUnlock() throws Exception {
        Lock lock = peer().lock(name, renewed().withMaximumHold(leases(1))).asJavaLock();
        CountDownLatch locked = new CountDownLatch(1);
        call(() -> {
                    lock.lock();
                    locked.countDown();
                    return true;
                })
                .get();
        assertThat(locked.getCount()).isZero();
        assertThat(await(peer().lock(name, renewed()).acquireAsync()).isHeld()).isTrue();
    }
}
