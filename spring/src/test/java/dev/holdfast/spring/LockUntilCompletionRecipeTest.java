package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.spi.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;

/** The lock of examples/recipes/TransactionLocks.java, which lasts until its transaction ends. */
@Tag("long")
@Timeout(120)
class LockUntilCompletionRecipeTest {

    private static boolean isTaken(Holdfast holdfast) {
        return !holdfast.inspector().holders(Kind.LOCK, "coupon:1").isEmpty();
    }

    @Test
    void theLockCoversTheCommitAndIsFreeAfterEveryOutcome(@TempDir Path classes) throws Exception {
        try (Holdfast holdfast = Holdfast.inMemory();
                PrintedPage page = PrintedPage.compile(List.of(PrintedPage.recipe("TransactionLocks")), classes)) {
            Object locks = BeanUtils.instantiateClass(
                    page.loadClass("TransactionLocks").getDeclaredConstructor(Holdfast.class), holdfast);
            Runnable lock = () -> ReflectionTestUtils.invokeMethod(locks, "lockUntilCompletion", "coupon:1");
            Transactions manager = new Transactions();
            TransactionTemplate transaction = new TransactionTemplate(manager);

            List<Boolean> takenAtCommit = new ArrayList<>();
            manager.atCommit(() -> takenAtCommit.add(isTaken(holdfast)));
            transaction.executeWithoutResult(status -> {
                lock.run();
                lock.run();
            });
            assertThat(takenAtCommit).containsExactly(true);
            assertThat(isTaken(holdfast)).isFalse();

            transaction.executeWithoutResult(status -> {
                lock.run();
                status.setRollbackOnly();
            });
            assertThat(isTaken(holdfast)).as("after a rollback").isFalse();

            manager.atCommit(() -> {
                throw new DuplicateKeyException("redeemed already");
            });
            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> lock.run()))
                    .isInstanceOf(DuplicateKeyException.class);
            assertThat(isTaken(holdfast)).as("after a failed commit").isFalse();

            assertThatThrownBy(lock::run).hasMessageContaining("no transaction");
            assertThat(isTaken(holdfast)).as("without a transaction").isFalse();
        }
    }
}
