package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.asyncDispatch;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.testing.Logs;
import jakarta.servlet.Filter;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.reactivestreams.Publisher;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.MvcResult;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.servlet.config.annotation.DelegatingWebMvcConfiguration;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;
import reactor.core.publisher.Mono;

/** Validation, precedence and handlers of inherited methods. Each public class here gets bridge methods to its package-private base. */
@Timeout(60)
class InheritedGuardsTest {

    private final WebApplicationContextRunner mvc = new WebApplicationContextRunner()
            .withBean(Holdfast.class, Holdfast::inMemory)
            .withUserConfiguration(DelegatingWebMvcConfiguration.class)
            .withConfiguration(AutoConfigurations.of(
                    ClassUtils.resolveClassName("dev.holdfast.spring.web.IdempotentAutoConfiguration", null)));

    static class InvalidBase {
        @Locked(value = "a", waitFor = "5s")
        public void work() {}
    }

    public static class Invalid extends InvalidBase {}

    @Test
    void anInvalidInheritedAnnotationStopsTheStart() {
        assertThatThrownBy(() -> Beans.with(Invalid.class).close())
                .hasMessageContaining("Invalid.work: waitFor needs onBusy");
    }

    interface Mailer {
        @Locked("of the interface")
        @RateLimited(value = "mail", limit = 1, per = "1h")
        void send(Runnable work);
    }

    static class MailerBase {
        @Locked("of the class")
        public void send(Runnable work) {
            work.run();
        }
    }

    public static class LimitedMailer extends MailerBase implements Mailer {}

    public static class UnlimitedMailer extends MailerBase {}

    @Test
    void anInterfaceAddsGuardsOnlyToItsImplementationsAndRenamesNoLock() {
        try (AnnotationConfigApplicationContext context = Beans.with(LimitedMailer.class, UnlimitedMailer.class)) {
            LockTemplate locks = context.getBean(LockTemplate.class);
            Runnable work = () -> assertThat(locks.lease("of the class")).isPresent();
            context.getBean(Mailer.class).send(work);
            assertThatThrownBy(() -> context.getBean(Mailer.class).send(work)).isInstanceOf(RateLimitedException.class);
            context.getBean(UnlimitedMailer.class).send(work);
        }
    }

    static class Template<R> {
        public R run(Supplier<R> work) {
            return work.get();
        }
    }

    interface Report {
        @RunOnce(value = "report:#{#work != null}", atLeast = "1h") // as the implementation names the parameter
        Optional<String> run(Supplier<Optional<String>> body);
    }

    public static class DailyReport extends Template<Optional<String>> implements Report {}

    @Test
    void aSkippedCallReturnsTheEmptyOptionalThatTheInterfaceDeclares() {
        try (AnnotationConfigApplicationContext context = ProxyKind.CGLIB.withStarter(Holdfast.inMemory())) {
            context.register(DailyReport.class);
            context.refresh();
            Report report = context.getBean(Report.class);
            assertThat(report.run(() -> Optional.of("sent"))).contains("sent");
            assertThat(report.run(() -> Optional.of("sent again"))).isEmpty();
        }
    }

    interface Feed {
        @Locked("feed")
        Publisher<String> run(Supplier<Mono<String>> work);
    }

    public static class SingleFeed extends Template<Mono<String>> implements Feed {}

    @Test
    void aWiderReturnTypeOfTheInterfaceDoesNotBreakACallThroughTheClass() {
        try (AnnotationConfigApplicationContext context = ProxyKind.CGLIB.withStarter(Holdfast.inMemory())) {
            context.register(SingleFeed.class);
            context.refresh();
            assertThat(context.getBean(SingleFeed.class)
                            .run(() -> Mono.just("news"))
                            .block())
                    .isEqualTo("news");
        }
    }

    interface Rows {
        @Locked("rows")
        Stream<String> run(Supplier<Stream<String>> work);
    }

    public static class LazyRows extends Template<Stream<String>> implements Rows {}

    @Test
    void aStreamThatOnlyTheInterfaceDeclaresIsReported() {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            Beans.with(LazyRows.class).close();
            assertThat(logs.warnings())
                    .anyMatch(warning -> warning.matches("(?s).*Template.run .* beyond its return.*"));
        }
    }

    interface Store<T> {
        @RateLimited(value = "store", limit = 1, per = "1h")
        void save(T value);
    }

    public static class NumberStore<T extends Number> {
        public void save(T value) {}

        public void save(String text) {}
    }

    /** Without the override, a call through the class is not guarded. The manual gives this fix. */
    public static class IntegerStore extends NumberStore<Integer> implements Store<Integer> {
        @Override
        public void save(Integer value) {
            super.save(value);
        }
    }

    @Test
    void anOverrideGuardsAMethodOfABoundedAndOverloadedBase() {
        try (AnnotationConfigApplicationContext context = ProxyKind.CGLIB.withStarter(Holdfast.inMemory())) {
            context.register(IntegerStore.class);
            context.refresh();
            IntegerStore store = context.getBean(IntegerStore.class);
            NumberStore<Integer> base = store;
            store.save(1);
            assertThatThrownBy(() -> store.save(2)).isInstanceOf(RateLimitedException.class);
            assertThatThrownBy(() -> base.save(3)).isInstanceOf(RateLimitedException.class);
        }
    }

    static class Sender implements Runnable {
        @Override
        @RateLimited(value = "sender", limit = 2, per = "1h")
        public void run() {}
    }

    static class Decorator implements Runnable {
        private final Runnable delegate;

        Decorator(Runnable delegate) {
            this.delegate = delegate;
        }

        @Override
        public void run() {
            delegate.run();
        }
    }

    @Test
    void aGuardOnOneClassActsOnceBehindADecorator() {
        try (AnnotationConfigApplicationContext context = Beans.with(Sender.class, Decorator.class)) {
            Runnable decorator = context.getBean(Decorator.class);
            decorator.run();
            decorator.run();
            assertThatThrownBy(decorator::run).isInstanceOf(RateLimitedException.class);
        }
    }

    static class ExportBase {
        @PostMapping("/export")
        @Idempotent
        public ResponseEntity<StreamingResponseBody> export() {
            return ResponseEntity.ok(out -> out.write(1));
        }
    }

    @RestController
    public static class Export extends ExportBase {}

    @Test
    void anInheritedIdempotentHandlerThatStreamsStopsTheStart() {
        mvc.withBean(Export.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("cannot be stored"));
    }

    interface PaymentApi {
        @PostMapping("/pay")
        @Idempotent
        DeferredResult<String> pay();
    }

    static class PaymentBase {
        private final AtomicInteger runs = new AtomicInteger();

        public DeferredResult<String> pay() {
            DeferredResult<String> result = new DeferredResult<>();
            if (runs.incrementAndGet() == 1) result.setErrorResult(new IllegalStateException("no bank"));
            else result.setResult("paid in run " + runs);
            return result;
        }

        @ExceptionHandler
        public ResponseEntity<String> failed(IllegalStateException failure) {
            return ResponseEntity.status(503).body(failure.getMessage());
        }
    }

    @RestController
    public static class Payments extends PaymentBase implements PaymentApi {}

    @Test
    void aFailedInheritedHandlerIsRetriedAndThenReplayed() {
        mvc.withBean(Payments.class).run(context -> {
            MockMvc client = MockMvcBuilders.webAppContextSetup(context)
                    .addFilter(context.getBean(Filter.class))
                    .build();
            assertThat(pay(client)).isEqualTo("no bank");
            assertThat(pay(client)).isEqualTo("paid in run 2");
            assertThat(pay(client)).isEqualTo("paid in run 2");
        });
    }

    private static String pay(MockMvc client) throws Exception {
        MvcResult result =
                client.perform(post("/pay").header("Idempotency-Key", "k")).andReturn();
        if (result.getRequest().isAsyncStarted())
            result = client.perform(asyncDispatch(result)).andReturn();
        return result.getResponse().getContentAsString();
    }
}
