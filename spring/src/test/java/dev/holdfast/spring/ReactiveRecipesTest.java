package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.spi.Kind;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.resources.LoopResources;

/** Serves the controllers of docs/spring/reactive.md, as printed, on a WebFlux server with one event loop. */
@Tag("long")
@Timeout(120)
class ReactiveRecipesTest {

    private final Holdfast holdfast = Holdfast.inMemory();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final LoopResources loop = LoopResources.create("recipes", 1, true);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> database = new CopyOnWriteArrayList<>();
    private final AtomicInteger fraudChecks = new AtomicInteger();
    private final List<CompletableFuture<String>> shipments = new CopyOnWriteArrayList<>();

    private PrintedPage page;
    private DisposableServer server;

    @Configuration(proxyBeanMethods = false)
    @EnableWebFlux
    @EnableTransactionManagement
    @Import(HoldfastMethods.class)
    static class Application {}

    /** Records how each transaction ends. */
    private final class RecordedTransactions extends AbstractReactiveTransactionManager {

        private static final long serialVersionUID = 1L;

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return record("commit");
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return record("rollback");
        }
    }

    private Mono<Void> record(String statement) {
        return Mono.fromRunnable(() -> database.add(statement));
    }

    @BeforeEach
    void start(@TempDir Path classes) throws Exception {
        var sources = new ArrayList<>(PrintedPage.classesOf("spring/reactive.md"));
        sources.add(PrintedPage.recipe("ShippingApi"));
        page = PrintedPage.compile(sources, classes);
        context.setClassLoader(page);
        context.registerBean(Holdfast.class, () -> holdfast);
        context.registerBean(AbstractReactiveTransactionManager.class, () -> new RecordedTransactions());
        stub("Charges", () -> record("insert"));
        stub("FraudCheck", () -> fraudChecks.incrementAndGet() == 1 ? Mono.never() : Mono.empty());
        stub("Carrier", () -> {
            CompletableFuture<String> shipment = new CompletableFuture<>();
            shipments.add(shipment);
            return shipment;
        });
        for (String bean : List.of("Payments", "PaymentApi", "ShippingApi")) context.register(page.loadClass(bean));
        context.register(Application.class);
        context.refresh();
        server = HttpServer.create()
                .host("127.0.0.1")
                .runOn(loop)
                .handle(new ReactorHttpHandlerAdapter(
                        WebHttpHandlerBuilder.applicationContext(context).build()))
                .bindNow();
    }

    /** Implements one of the page's interfaces, which have one method each. */
    private <T> void stub(String name, Supplier<T> result) throws ClassNotFoundException {
        Object stub = Proxy.newProxyInstance(
                page,
                new Class<?>[] {page.loadClass(name)},
                (proxy, method, arguments) ->
                        method.getDeclaringClass() == Object.class ? method.invoke(result, arguments) : result.get());
        context.getBeanFactory().registerSingleton(name, stub);
    }

    @AfterEach
    void stop() throws IOException {
        shipments.forEach(shipment -> shipment.complete("shipped"));
        context.close();
        server.dispose();
        loop.dispose();
        page.close();
    }

    private CompletableFuture<Integer> post(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .timeout(Duration.ofSeconds(60))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding()).thenApply(HttpResponse::statusCode);
    }

    @Test
    void aPaymentThatTimesOutIsRolledBackBeforeItsRetry() throws Exception {
        assertThat(post("/orders/42/payment").get()).isEqualTo(200);
        assertThat(database).containsExactly("insert", "rollback", "insert", "commit");
    }

    @Test
    void theServerGoesOnAnsweringWhileAShipmentWaitsForTheLock() throws Exception {
        CompletableFuture<Integer> holder = post("/orders/42/shipment");
        await().atMost(Duration.ofSeconds(60)).until(() -> shipments.size() == 1);
        CompletableFuture<Integer> waiter = post("/orders/42/shipment");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !holdfast.inspector()
                        .inspect(Kind.LOCK, "order:42")
                        .waiters()
                        .isEmpty());

        assertThat(post("/unknown").get()).isEqualTo(404);
        assertThat(shipments).as("the lock is held until the future completes").hasSize(1);

        shipments.get(0).complete("shipped");
        await().atMost(Duration.ofSeconds(60)).until(() -> shipments.size() == 2);
        shipments.get(1).complete("shipped");
        assertThat(List.of(holder.get(), waiter.get())).containsOnly(200);
    }
}
