package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/** Which blocking transactions commit after a loss, as docs/spring/locked.md and {@link Locked#ignoreLoss} state it. */
@Timeout(60)
class LeaseCheckLimitsTest {

    private final PausableClient client = new PausableClient();

    @AutoClose
    private final AnnotationConfigApplicationContext context =
            Beans.with(() -> client.holdfast, Transactions.class, Guarded.class);

    private final Guarded guarded = context.getBean(Guarded.class);
    private int commits;

    static class Guarded {
        @Locked("a")
        public void locked(Runnable work) {
            work.run();
        }

        @RunOnce(atLeast = "1s")
        public void once(Runnable work) {
            work.run();
        }

        @Permits(name = "gateway", limit = 1)
        public void permitted(Runnable work) {
            work.run();
        }
    }

    private void writeAndLoseTheLease() {
        Transactions manager = context.getBean(Transactions.class);
        manager.atCommit(() -> commits++);
        new TransactionTemplate(manager).executeWithoutResult(status -> {
            client.pause();
            client.resume();
        });
    }

    @Test
    void lockedRunOnceAndTheTemplateRollBack() {
        assertThatThrownBy(() -> guarded.locked(this::writeAndLoseTheLease)).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(() -> guarded.once(this::writeAndLoseTheLease)).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(() -> context.getBean(LockTemplate.class).run("a", this::writeAndLoseTheLease))
                .isInstanceOf(LeaseLostException.class);
        assertThat(commits).isZero();
    }

    @Test
    void aTransactionUnderAcquireCommits() throws InterruptedException {
        try (LockLease lease = client.holdfast.lock("a").acquire()) {
            writeAndLoseTheLease();
            assertThat(lease.isHeld()).isFalse();
        }
        assertThat(commits).isOne();
    }

    @Test
    void aTransactionUnderAJavaLockHasCommittedWhenUnlockThrows() {
        Lock lock = client.holdfast.lock("a").asJavaLock();
        assertThat(lock.tryLock()).isTrue();
        writeAndLoseTheLease();
        assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
        assertThat(commits).isOne();
    }

    @Test
    void aTransactionUnderALostPermitCommits() {
        guarded.permitted(this::writeAndLoseTheLease);
        assertThat(commits).isOne();
    }
}
