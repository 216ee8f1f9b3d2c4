import dev.holdfast.Holdfast;
import java.util.concurrent.locks.Lock;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.*;
import org.springframework.util.Assert;

/** Holds a lock until the current transaction ends. Take it before the first read: see docs/spring/locked.md. */
@Component
class TransactionLocks {
    private final Holdfast holdfast;

    TransactionLocks(Holdfast holdfast) {
        this.holdfast = holdfast;
    }

    void lockUntilCompletion(String name) {
        Assert.state(TransactionSynchronizationManager.isActualTransactionActive(), "no transaction is active");
        Lock lock = holdfast.lock(name).asJavaLock();
        lock.lock();
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                lock.unlock();
            }
        });
    }
}
