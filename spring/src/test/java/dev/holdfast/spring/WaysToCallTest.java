package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.holdfast.Holdfast;
import dev.holdfast.lock.LockLease;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AliasFor;
import org.springframework.data.annotation.Id;
import org.springframework.data.keyvalue.repository.KeyValueRepository;
import org.springframework.data.map.repository.config.EnableMapRepositories;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** However Spring, or a caller, comes to a guarded method: it does not run while somebody else has its lock. */
@Tag("long")
class WaysToCallTest {

    /** As applications compose annotations of their own. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @Locked(onBusy = OnBusy.THROW)
    @interface Alone {
        @AliasFor(annotation = Locked.class, attribute = "value")
        String value();
    }

    record Order(@Id Long id, String name) {}

    private static void assertGuarded(AnnotationConfigApplicationContext context, String name, ThrowingCallable call)
            throws InterruptedException {
        try (LockLease held = context.getBean(Holdfast.class).lock(name).acquire()) {
            assertThat(held.isHeld()).isTrue();
            assertThatThrownBy(call).isInstanceOf(BusyException.class).hasMessageContaining("'" + name + "' was busy");
        }
    }

    interface Handler<T> {
        void handle(T event);

        @Alone("any")
        default void handleAny(T event) {}
    }

    abstract static class Base<T> {
        public abstract void pay(T order);

        @Alone("base")
        public void store(T order) {}
    }

    static class Orders extends Base<Order> implements Handler<Order>, Consumer<Order> {
        @Override
        @Alone("order:#{#order.id}")
        public void handle(Order order) {}

        @Override
        @Alone("order:#{#order.id}")
        public void accept(Order order) {}

        @Override
        @Alone("order:#{#order.id}")
        public void pay(Order order) {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class ProxiesOfClasses {}

    @Test
    @SuppressWarnings("unchecked")
    void throughGenericInterfacesAndClasses() throws InterruptedException {
        Order order = new Order(1L, "one");
        try (AnnotationConfigApplicationContext context = Beans.with(Orders.class)) {
            Handler<Order> handler = context.getBean(Handler.class);
            assertThat(Proxy.isProxyClass(handler.getClass())).isTrue();
            assertGuarded(context, "order:1", () -> handler.handle(order));
            assertGuarded(context, "any", () -> handler.handleAny(order));
            assertGuarded(context, "order:1", () -> ((Consumer<Order>) handler).accept(order));
        }
        try (AnnotationConfigApplicationContext context = Beans.with(ProxiesOfClasses.class, Orders.class)) {
            Base<Order> base = context.getBean(Base.class);
            assertGuarded(context, "order:1", () -> ((Handler<Order>) base).handle(order));
            assertGuarded(context, "any", () -> ((Handler<Order>) base).handleAny(order));
            assertGuarded(context, "order:1", () -> ((Consumer<Order>) base).accept(order));
            assertGuarded(context, "order:1", () -> base.pay(order));
            assertGuarded(context, "base", () -> base.store(order));
        }
    }

    static class Sold extends ApplicationEvent {

        private static final long serialVersionUID = 1L;

        Sold() {
            super("order 1");
        }
    }

    static class SoldListener implements ApplicationListener<Sold> {
        @Override
        @Alone("sold")
        public void onApplicationEvent(Sold event) {}
    }

    static class SoldMethod {
        @EventListener
        @Alone("noted")
        void note(Sold event) {}
    }

    @Test
    void asListenersOfEvents() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = Beans.with(SoldListener.class, SoldMethod.class)) {
            assertGuarded(context, "sold", () -> context.publishEvent(new Sold()));
            assertGuarded(context, "noted", () -> context.publishEvent(new Sold()));
            context.publishEvent(new Sold());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableIntegration
    static class Messages {
        @Bean
        DirectChannel orders() {
            return new DirectChannel();
        }

        /** The container calls this one too. */
        @Bean
        @Locked("endpoint")
        Endpoint endpoint(LockTemplate locks) {
            return new Endpoint(locks.isLocked("endpoint"));
        }
    }

    static class Endpoint {

        final boolean createdWithinItsLock;

        Endpoint() {
            this(false);
        }

        Endpoint(boolean createdWithinItsLock) {
            this.createdWithinItsLock = createdWithinItsLock;
        }

        public boolean isCreatedWithinItsLock() {
            return createdWithinItsLock;
        }

        @ServiceActivator(inputChannel = "orders")
        @Alone("message:#{#id}")
        public void take(String id) {}
    }

    @Test
    void asEndpointsOfMessagesAndAsMethodsThatMakeBeans() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = Beans.with(Messages.class)) {
            assertThat(context.getBean(Endpoint.class).isCreatedWithinItsLock()).isTrue();
            DirectChannel orders = context.getBean("orders", DirectChannel.class);
            orders.send(new GenericMessage<>("1"));
            try (LockLease held =
                    context.getBean(Holdfast.class).lock("message:1").acquire()) {
                assertThat(held.isHeld()).isTrue();
                assertThatThrownBy(() -> orders.send(new GenericMessage<>("1")))
                        .hasRootCauseInstanceOf(BusyException.class);
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    static class Job implements Runnable {

        static final CompletableFuture<Boolean> LOCKED = new CompletableFuture<>();

        private final LockTemplate locks;

        Job(LockTemplate locks) {
            this.locks = locks;
        }

        @Override
        @Scheduled(fixedDelay = 3_600_000)
        @Locked("job")
        public void run() {
            LOCKED.complete(locks.isLocked("job"));
        }
    }

    @Test
    void onASchedule() throws Exception {
        try (AnnotationConfigApplicationContext context = Beans.with(Scheduling.class, Job.class)) {
            assertThat(context.isActive()).isTrue();
            assertThat(Job.LOCKED.get()).isTrue();
        }
    }

    /** As clients of HTTP interfaces are, and those of Feign and MyBatis: there is no class, only the interface. */
    interface Gateway {
        @GetExchange("/charge")
        @Permits(name = "gateway", limit = 1, policy = Permits.Policy.REJECT)
        String charge();
    }

    @Configuration(proxyBeanMethods = false)
    static class Http {

        @Bean(destroyMethod = "")
        HttpServer partner() throws IOException {
            HttpServer partner = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            partner.createContext("/charge", exchange -> {
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write("ok".getBytes(java.nio.charset.StandardCharsets.UTF_8));
                exchange.close();
            });
            partner.start();
            return partner;
        }

        @Bean
        Gateway gateway(HttpServer partner) {
            return HttpServiceProxyFactory.builderFor(RestClientAdapter.create(RestClient.create(
                            "http://127.0.0.1:" + partner.getAddress().getPort())))
                    .build()
                    .createClient(Gateway.class);
        }
    }

    @Test
    void asClientsOfHttpInterfaces() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = Beans.with(Http.class)) {
            Gateway gateway = context.getBean(Gateway.class);
            assertThat(gateway.charge()).isEqualTo("ok");
            try (var all =
                    context.getBean(Holdfast.class).semaphore("gateway", 1).acquire()) {
                assertThat(all.isHeld()).isTrue();
                assertThatThrownBy(gateway::charge).isInstanceOf(BusyException.class);
            }
            context.getBean(HttpServer.class).stop(0);
        }
    }

    static class MadeByAFactory implements FactoryBean<Handler<Order>> {
        @Override
        public Class<?> getObjectType() {
            return Mapper.class;
        }

        @Override
        public Mapper getObject() {
            return (Mapper) Proxy.newProxyInstance(
                    Mapper.class.getClassLoader(), new Class<?>[] {Mapper.class}, (proxy, method, arguments) -> null);
        }
    }

    interface Mapper extends Handler<Order> {
        @Override
        @Alone("order:#{#order.id}")
        void handle(Order order);
    }

    @Test
    @SuppressWarnings("unchecked")
    void asObjectsOfAFactory() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = Beans.with(MadeByAFactory.class)) {
            Order order = new Order(1L, "one");
            assertGuarded(
                    context, "order:1", () -> context.getBean(Mapper.class).handle(order));
            assertGuarded(context, "order:1", () -> ((Handler<Order>) context.getBean(Handler.class)).handle(order));
        }
    }

    interface OrderRepository extends KeyValueRepository<Order, Long> {
        @Override
        @Alone("order:#{#order.id}")
        <S extends Order> S save(S order);

        @Alone("name:#{#id}")
        List<Order> findByName(String id);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableMapRepositories(considerNestedRepositories = true)
    static class Repositories {}

    @Test
    void asRepositoriesOfSpringData() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = Beans.with(Repositories.class)) {
            OrderRepository orders = context.getBean(OrderRepository.class);
            orders.save(new Order(1L, "one"));
            assertThat(orders.findByName("one")).containsExactly(new Order(1L, "one"));
            assertGuarded(context, "order:1", () -> orders.save(new Order(1L, "one")));
            assertGuarded(context, "name:one", () -> orders.findByName("one"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Scoped {
        @Bean
        @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
        Orders orders() {
            return new Orders();
        }
    }

    @Test
    void inAScope() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = Beans.with(Scoped.class)) {
            Orders orders = context.getBean("orders", Orders.class);
            assertGuarded(context, "order:1", () -> orders.pay(new Order(1L, "one")));
        }
    }

    static class Stepwise {
        @Alone("package")
        void ofThePackage() {}

        @Alone("protected")
        protected void forSubclasses() {}
    }

    @Test
    void byNeighboursInThePackage() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = Beans.with(Stepwise.class)) {
            Stepwise bean = context.getBean(Stepwise.class);
            assertGuarded(context, "package", bean::ofThePackage);
            assertGuarded(context, "protected", bean::forSubclasses);
        }
    }
}
