package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;

/** The shop of docs/features/stock.md, as printed, with a transaction whose commit fails. */
@Tag("long")
class StockRecipeTest {

    @Test
    void aFailedCommitLosesTheUnitOnlyIfTheSaleIsInsideTheTransaction(@TempDir Path classes) throws Exception {
        try (Holdfast holdfast = Holdfast.inMemory();
                PrintedPage page = PrintedPage.compile("features/stock.md", classes)) {
            Object shop =
                    BeanUtils.instantiateClass(page.loadClass("Shop").getDeclaredConstructor(Holdfast.class), holdfast);
            Class<?> payment = page.loadClass("Shop$Payment");

            assertThatThrownBy(() -> sell(shop, payment, () -> inRejectedTransaction(() -> {})))
                    .isInstanceOf(DuplicateKeyException.class);
            assertThat(holdfast.counter("stock:4711").get()).isEqualTo(1_000);

            assertThatThrownBy(() -> inRejectedTransaction(() -> sell(shop, payment, () -> {})))
                    .isInstanceOf(DuplicateKeyException.class);
            assertThat(holdfast.counter("stock:4711").get()).isEqualTo(999);
        }
    }

    private static void sell(Object shop, Class<?> paymentType, Runnable charge) {
        Object payment = Proxy.newProxyInstance(
                paymentType.getClassLoader(), new Class<?>[] {paymentType}, (self, method, arguments) -> {
                    if (method.getName().equals("charge")) charge.run();
                    return null;
                });
        ReflectionTestUtils.invokeMethod(shop, "sell", payment);
    }

    private static void inRejectedTransaction(Runnable work) {
        Transactions manager = new Transactions();
        manager.atCommit(() -> {
            throw new DuplicateKeyException("the order exists");
        });
        new TransactionTemplate(manager).executeWithoutResult(status -> work.run());
    }
}
