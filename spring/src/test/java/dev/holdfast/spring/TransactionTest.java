package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.testing.Logs;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** What a lock and a transaction owe each other. */
class TransactionTest {

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Managed {
        @Bean
        Transactions transactionManager() {
            return new Transactions();
        }
    }

    private final AnnotationConfigApplicationContext context =
            Beans.with(Managed.class, Shop.class, Stock.class, Mails.class);
    private final Shop shop = context.getBean(Shop.class);
    private final AtomicInteger commits = new AtomicInteger();

    @BeforeEach
    void count() {
        context.getBean(Transactions.class).atCommit(commits::incrementAndGet);
    }

    @AfterEach
    void close() {
        context.close();
    }

    record Sold(long id) {}

    static class Shop {

        private final Stock stock;
        private final LockTemplate locks;
        private final ApplicationEventPublisher events;

        Shop(Stock stock, LockTemplate locks, ApplicationEventPublisher events) {
            this.stock = stock;
            this.locks = locks;
            this.events = events;
        }

        @Transactional
        public void within() {
            stock.take();
        }

        @Transactional
        public void withinByTheTemplate() {
            locks.run("stock", () -> {});
        }

        @Transactional
        public void withItsOwn() {
            stock.takeInItsOwnTransaction();
        }

        @Transactional
        public void withNone() {
            stock.readOutside();
        }

        @Transactional
        public void afterwards() {
            events.publishEvent(new Sold(1));
        }

        @Locked("stock")
        @Transactional
        public void nested() {
            stock.take();
        }

        @Transactional
        public void withinALostLock() {
            stock.lose();
        }
    }

    static class Stock {

        private final Holdfast holdfast;

        Stock(Holdfast holdfast) {
            this.holdfast = holdfast;
        }

        @Locked("stock")
        public void take() {}

        @Locked("stock")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void takeInItsOwnTransaction() {}

        @Locked("stock")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void readOutside() {}

        @Locked("stock")
        public void lose() {
            holdfast.inspector().forceRelease(Kind.LOCK, "stock", "a test");
        }

        @Locked("stock")
        @Transactional
        public void loseAndCommit() {
            lose();
        }

        @Locked(value = "stock", ignoreLoss = true)
        @Transactional
        public void loseWithAToken() {
            lose();
        }
    }

    static class Mails {
        @TransactionalEventListener
        @Locked("mail")
        public void send(Sold sold) {}
    }

    @Test
    void aLockThatIsReleasedBeforeTheCommitIsLoggedOnceForEachPlace() {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            shop.within();
            shop.within();
            assertThat(logs.messages())
                    .singleElement()
                    .asString()
                    .contains("Stock.take released lock 'stock' before the commit");
            shop.withinByTheTemplate();
            assertThat(logs.messages())
                    .hasSize(2)
                    .last()
                    .asString()
                    .contains("LockTemplate in " + Shop.class.getName() + ".withinByTheTemplate released");
        }
    }

    @Test
    void whereTheLockOutlivesTheCommitNothingIsLogged() {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            shop.withItsOwn();
            shop.withNone();
            shop.afterwards();
            shop.nested();
            assertThat(logs.messages()).isEmpty();
        }
    }

    @Test
    void aTransactionWhoseLockWasLostIsNotCommittedUnlessTheAnnotationSaysSo() {
        Stock stock = context.getBean(Stock.class);
        assertThatThrownBy(stock::loseAndCommit)
                .isInstanceOf(LeaseLostException.class)
                .hasMessageContaining("lock 'stock' was lost");
        assertThatThrownBy(shop::withinALostLock).isInstanceOf(LeaseLostException.class);
        assertThat(commits).hasValue(0);
        stock.loseWithAToken();
        assertThat(commits).hasValue(1);
    }
}
