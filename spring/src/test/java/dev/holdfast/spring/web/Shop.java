package dev.holdfast.spring.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.holdfast.spring.BusyException;
import dev.holdfast.spring.Idempotent;
import dev.holdfast.spring.Locked;
import dev.holdfast.spring.Permits;
import dev.holdfast.spring.RateLimited;
import dev.holdfast.spring.RateLimitedException;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.http.codec.multipart.FilePart;
import org.springframework.http.codec.multipart.PartEvent;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PostAuthorize;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.config.annotation.method.configuration.EnableReactiveMethodSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.ReactiveSecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.stereotype.Controller;
import org.springframework.stereotype.Service;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RequestPart;
import org.springframework.web.bind.annotation.ResponseBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.multipart.MultipartFile;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The application of the web tests, on Tomcat or on Netty. Each test counts its own runs, by a name in the path. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableTransactionManagement
@Import({Intrusive.class, EntityLogin.class})
class Shop {

    static final Map<String, Integer> RUNS = new ConcurrentHashMap<>();
    static final Map<String, CompletableFuture<String>> LATE = new ConcurrentHashMap<>();

    /** The names of the requests whose client is known to have gone. */
    static final Map<String, Boolean> GONE = new ConcurrentHashMap<>();

    /** The names of the servlet requests that wait for their result. */
    static final Map<String, Boolean> ASYNC = new ConcurrentHashMap<>();

    static int run(String name) {
        return RUNS.merge(name, 1, Integer::sum);
    }

    static CompletableFuture<String> late(String name) {
        CompletableFuture<String> result = new CompletableFuture<>();
        run(name);
        LATE.put(name, result);
        return result;
    }

    static String failsOnce(String name) {
        if (run(name) == 1) throw new IllegalStateException("the first run fails");
        return "done";
    }

    static Authentication caller(String role) {
        return new TestingAuthenticationToken("ada", "", "ROLE_" + role);
    }

    @Bean
    @Primary
    FailingCommits transactionManager() {
        return new FailingCommits();
    }

    @Bean
    ReactiveTransactions reactive() {
        return new ReactiveTransactions();
    }

    /** As an aspect that is ordered before Spring Security. Counts the calls that it sees. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor audit() {
        return aspect("audited*", Ordered.HIGHEST_PRECEDENCE, call -> {
            run("audit " + call.getArguments()[0]);
            return call.proceed();
        });
    }

    /** As an aspect without an order, which fails after the method has returned. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor notification() {
        return aspect("notified", Ordered.LOWEST_PRECEDENCE, call -> {
            call.proceed();
            throw new IllegalStateException("the broker is down");
        });
    }

    /** Matches the exception handlers of the starter too. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor handlerLog() {
        return new DefaultPointcutAdvisor(
                new AnnotationMatchingPointcut(ControllerAdvice.class, ExceptionHandler.class, true),
                (MethodInterceptor) MethodInvocation::proceed);
    }

    static Advisor aspect(String methods, int order, MethodInterceptor advice) {
        NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(advice);
        advisor.setMappedName(methods);
        advisor.setOrder(order);
        return advisor;
    }

    /** As Spring Cloud's refresh scope, whose proxy calls the target itself and never proceeds along its chain. */
    @Bean
    static BeanPostProcessor refreshScopeProxy() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof ScopedObject scoped
                        && bean instanceof org.springframework.aop.framework.Advised proxy)
                    proxy.addAdvice(
                            0, (MethodInterceptor) call -> call.getMethod().isAnnotationPresent(Idempotent.class)
                                    ? AopUtils.invokeJoinpointUsingReflection(
                                            scoped.getTargetObject(), call.getMethod(), call.getArguments())
                                    : call.proceed());
                return bean;
            }
        };
    }

    /** As a library that wraps a bean in a proxy of its own, to which no advice can be added. */
    @Bean
    static BeanPostProcessor freezer() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (!(bean instanceof FrozenApi)) return bean;
                ProxyFactory factory = new ProxyFactory();
                factory.addInterface(FrozenApi.class);
                factory.setTarget(bean);
                factory.setFrozen(true);
                return factory.getProxy();
            }
        };
    }

    record Item(String item, int count) {}

    record Receipt(int number) {}

    /** As an entity with a lazy field, after its transaction. */
    public static class Lazy {

        public String getCustomer() {
            throw new IllegalStateException("no session");
        }
    }

    @RestController
    @CrossOrigin
    static class Payments {

        @RequestMapping("/pay/{name}")
        @Idempotent
        ResponseEntity<String> pay(@PathVariable("name") String name, @RequestBody(required = false) String amount) {
            int number = run(name);
            return ResponseEntity.created(URI.create("/payments/a%20" + number))
                    .body("receipt " + number + " for " + amount);
        }

        @PostMapping("/maybe/{name}")
        @Idempotent(required = false)
        String maybe(@PathVariable("name") String name) {
            return "run " + run(name);
        }

        @PostMapping("/tenant/{name}")
        @Idempotent(scope = "#{#headers['x-TENANT']}")
        String tenant(@PathVariable("name") String name) {
            return "run " + run(name);
        }

        @PostMapping("/late/{name}")
        @Idempotent
        CompletableFuture<String> later(@PathVariable("name") String name) {
            return late(name);
        }

        @PostMapping("/fails/{name}")
        @Idempotent
        String fails(@PathVariable("name") String name) {
            return failsOnce(name);
        }

        @PostMapping("/fails-mono/{name}")
        @Idempotent
        Mono<String> failsMono(@PathVariable("name") String name) {
            return Mono.fromSupplier(() -> failsOnce(name));
        }

        @PostMapping("/fails-entity/{name}")
        @Idempotent
        ResponseEntity<Mono<String>> failsEntity(@PathVariable("name") String name) {
            return ResponseEntity.ok(Mono.fromSupplier(() -> failsOnce(name)));
        }

        @PostMapping("/fails-future/{name}")
        @Idempotent
        CompletableFuture<String> failsFuture(@PathVariable("name") String name) {
            return CompletableFuture.supplyAsync(() -> failsOnce(name));
        }

        @PostMapping("/declined/{name}")
        @Idempotent
        ResponseEntity<String> declined(@PathVariable("name") String name) {
            return ResponseEntity.status(402).body("declined " + run(name));
        }

        @PostMapping("/lazy/{name}")
        @Idempotent
        Lazy lazy(@PathVariable("name") String name) {
            run(name);
            return new Lazy();
        }

        @PostMapping("/lazy-mono/{name}")
        @Idempotent
        Mono<Lazy> lazyMono(@PathVariable("name") String name) {
            return Mono.fromSupplier(() -> lazy(name));
        }

        @PostMapping("/receipt/{name}")
        @Idempotent
        Receipt receipt(
                @PathVariable("name") String name, @RequestParam(name = "count", defaultValue = "1") int count) {
            return new Receipt(run(name) * count);
        }

        @PostMapping("/stream/{name}")
        @Idempotent
        Flux<Receipt> stream(@PathVariable("name") String name) {
            return Flux.just(new Receipt(1))
                    .concatWith(Mono.fromFuture(late(name)).map(done -> new Receipt(2)));
        }

        @PostMapping("/fails-stream/{name}")
        @Idempotent
        Flux<Receipt> failsStream(@PathVariable("name") String name) {
            return run(name) == 1 ? Flux.error(new AccessDeniedException("not yet")) : Flux.just(new Receipt(2));
        }

        @PostMapping("/form/{name}")
        @Idempotent
        String form(@PathVariable("name") String name, @ModelAttribute Item order) {
            return order.item() + " x " + order.count() + ", run " + run(name);
        }

        @PostMapping("/void/{name}")
        @Idempotent
        @ResponseStatus(HttpStatus.NO_CONTENT)
        void nothing(@PathVariable("name") String name) {
            run(name);
        }

        @PostMapping("/large/{name}")
        @Idempotent
        String large(@PathVariable("name") String name) {
            return Integer.toString(run(name)).repeat(1 << 20);
        }

        @PostMapping("/note/{name}")
        @Idempotent
        ResponseEntity<String> note(@PathVariable("name") String name, @RequestBody String note) {
            run(name);
            return ResponseEntity.ok().header("X-Note", note).body("noted");
        }
    }

    /** No subclass can be made of it. */
    @RestController
    static final class Unproxyable {

        @PostMapping("/final/fails/{name}")
        @Idempotent
        String fails(@PathVariable("name") String name) {
            return failsOnce(name);
        }

        @PostMapping("/final/fails-mono/{name}")
        @Idempotent
        Mono<String> failsMono(@PathVariable("name") String name) {
            return Mono.fromSupplier(() -> failsOnce(name));
        }

        @PostMapping("/final/lazy/{name}")
        @Idempotent
        Lazy lazy(@PathVariable("name") String name) {
            run(name);
            return new Lazy();
        }
    }

    /** Its proxy stands for another object in each request, which has a proxy of its own. */
    @RestController
    @Scope(scopeName = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Scoped {

        @PostMapping("/scoped/{name}")
        @Idempotent
        @PreAuthorize("hasRole('PAYER')")
        Mono<String> secured(@PathVariable("name") String name) {
            return Mono.just("receipt " + run(name));
        }
    }

    @RestController
    interface ScopedApi {

        @PostMapping("/jdk/{name}")
        @Idempotent
        Mono<String> secured(@PathVariable("name") String name);
    }

    /** Has a JDK proxy. */
    @Service
    @Scope(scopeName = "prototype", proxyMode = ScopedProxyMode.INTERFACES)
    static class ScopedByInterface implements ScopedApi {

        @Override
        @PreAuthorize("hasRole('PAYER')")
        public Mono<String> secured(String name) {
            return Mono.just("receipt " + run(name));
        }
    }

    @RestController
    interface FrozenApi {

        @PostMapping("/frozen/{name}")
        @Idempotent
        Mono<String> secured(@PathVariable("name") String name);
    }

    @Service
    static class Frozen implements FrozenApi {

        @Override
        @PreAuthorize("hasRole('PAYER')")
        public Mono<String> secured(String name) {
            return Mono.just("receipt " + run(name));
        }
    }

    /** The target of its proxy has no proxy. */
    @RestController
    @Scope(scopeName = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Refreshed {

        @PostMapping("/refreshed/{name}")
        @Idempotent
        String pay(@PathVariable("name") String name) {
            return "receipt " + run(name);
        }
    }

    @Service
    static class Ledger {

        @Transactional
        void book(String name) {
            run(name);
        }

        @Transactional
        void duplicate() {
            throw new DuplicateKeyException("the row exists");
        }

        @Transactional(readOnly = true)
        void look() {}

        @Transactional("reactive")
        Mono<Integer> bookMono(String name) {
            return Mono.fromSupplier(() -> run(name));
        }

        /** Outlasts its caller's timeout, after its lock is acquired. */
        @Locked("slow:#{#a0}")
        @Transactional("reactive")
        Mono<Long> bookSlowly(String name, Sinks.One<String> begun) {
            return slowly(name, begun);
        }

        @Locked("slow:#{#a0}")
        @Transactional(value = "reactive", readOnly = true)
        Mono<Long> lookSlowly(String name, Sinks.One<String> begun) {
            return slowly(name, begun);
        }

        /** A payment gateway has no transaction, so it cannot be told from a lookup. */
        @Permits(name = "gateway:#{#a0}", limit = 8)
        Mono<Long> chargeSlowly(String name, Sinks.One<String> begun) {
            return slowly(name, begun);
        }

        private static Mono<Long> slowly(String name, Sinks.One<String> begun) {
            run(name);
            return Mono.delay(Duration.ofMillis(500))
                    .doOnSubscribe(timer -> begun.tryEmitValue(name).orThrow());
        }

        @Transactional(value = "reactive", readOnly = true)
        Mono<String> lookMono() {
            return Mono.just("found");
        }
    }

    /** Has no proxy: the transactions are those of its service. */
    @RestController
    static class Bookings {

        private final Ledger ledger;

        Bookings(Ledger ledger) {
            this.ledger = ledger;
        }

        @PostMapping("/booked/{name}")
        @Idempotent
        String book(@PathVariable("name") String name) {
            ledger.book(name);
            throw new IllegalStateException("the broker is down");
        }

        @PostMapping("/booked-mono/{name}")
        @Idempotent
        Mono<String> bookMono(@PathVariable("name") String name) {
            return Mono.delay(Duration.ofMillis(1))
                    .then(ledger.bookMono(name))
                    .then(Mono.error(new IllegalStateException("the broker is down")));
        }

        @PostMapping("/timed-out-booking/{name}")
        @Idempotent
        Mono<Long> timeOutBooking(@PathVariable("name") String name) {
            Sinks.One<String> begun = Sinks.one();
            return ledger.bookSlowly(name, begun).timeout(begun.asMono());
        }

        @PostMapping("/timed-out-charge/{name}")
        @Idempotent
        Mono<Long> timeOutCharge(@PathVariable("name") String name) {
            Sinks.One<String> begun = Sinks.one();
            return ledger.chargeSlowly(name, begun).timeout(begun.asMono());
        }

        @PostMapping("/timed-out-read/{name}")
        @Idempotent
        Mono<Long> timeOutRead(@PathVariable("name") String name) {
            Sinks.One<String> begun = Sinks.one();
            return ledger.lookSlowly(name, begun).timeout(begun.asMono());
        }

        @PostMapping("/booked-twice/{name}")
        @Idempotent
        String bookTwice(@PathVariable("name") String name) {
            ledger.book(name);
            throw new DuplicateKeyException("a statement outside the transaction");
        }

        @PostMapping("/booked-twice-mono/{name}")
        @Idempotent
        Mono<String> bookTwiceMono(@PathVariable("name") String name) {
            return ledger.bookMono(name).then(Mono.error(new DuplicateKeyException("outside the transaction")));
        }

        /** Retries after a lost reply, and finds its own row. */
        @PostMapping("/lost-commit-retried/{name}")
        @Idempotent
        void retry(@PathVariable("name") String name) {
            FailingCommits.FAILURE.set(new DataAccessResourceFailureException("connection reset"));
            try {
                ledger.book(name);
            } catch (DataAccessResourceFailureException lost) {
                ledger.duplicate();
            }
        }

        @PostMapping("/fails-after-read/{name}")
        @Idempotent
        String look(@PathVariable("name") String name) {
            ledger.look();
            return failsOnce(name);
        }

        @PostMapping("/fails-after-read-mono/{name}")
        @Idempotent
        Mono<String> lookMono(@PathVariable("name") String name) {
            return ledger.lookMono().map(found -> failsOnce(name));
        }

        @GetMapping("/busy")
        String busy() {
            throw new BusyException("order");
        }
    }

    @Service
    static class Catalog {

        @RateLimited(value = "catalog:#{#user}", limit = 1, per = "1h")
        String search(String user) {
            return "found";
        }

        @RateLimited(value = "catalog:#{#user}", limit = 1, per = "1h")
        Mono<String> searchMono(String user) {
            return Mono.just("found");
        }
    }

    /** Answers 200 to every exception. */
    @RestController
    static class Forgiving {

        private final Catalog catalog;

        Forgiving(Catalog catalog) {
            this.catalog = catalog;
        }

        @GetMapping("/forgiving/catalog")
        String catalog(@RequestParam("user") String user) {
            return catalog.search(user);
        }

        @GetMapping("/forgiving/catalog-mono")
        Mono<String> catalogMono(@RequestParam("user") String user) {
            return catalog.searchMono(user);
        }

        @GetMapping("/forgiving/catalog-future")
        CompletableFuture<String> catalogFuture(@RequestParam("user") String user) {
            return CompletableFuture.supplyAsync(() -> catalog.search(user));
        }

        @GetMapping("/forgiving/catalog-stream/{name}")
        Flux<String> catalogStream(@PathVariable("name") String name) {
            return Flux.just("first\n").concatWith(Mono.fromFuture(late(name)).map(catalog::search));
        }

        @PostMapping("/forgiving/fails/{name}")
        @Idempotent
        String fails(@PathVariable("name") String name) {
            return failsOnce(name);
        }

        @PostMapping("/forgiving/late/{name}")
        @Idempotent
        CompletableFuture<String> later(@PathVariable("name") String name) {
            return late(name);
        }

        @GetMapping("/forgiving/search")
        @RateLimited(value = "forgiving:#{#user}", limit = 1, per = "1h")
        String search(@RequestParam("user") String user) {
            return "found";
        }

        @GetMapping("/forgiving/search-mono")
        @RateLimited(value = "forgiving-mono:#{#user}", limit = 1, per = "1h")
        Mono<String> searchMono(@RequestParam("user") String user) {
            return Mono.just("found");
        }

        @ExceptionHandler(Exception.class)
        String sorry() {
            run("sorry");
            return "sorry";
        }
    }

    /** Throws checked exceptions that it does not declare, as with Lombok's {@code @SneakyThrows}. */
    @RestController
    @Configuration // so that its class is generated, as when the main class is a controller
    static class Sneaky {

        @Bean
        Item sample() {
            return new Item("tea", 1);
        }

        @PostMapping("/sneaky/plain/{name}")
        String plain() {
            return sneak(new IOException());
        }

        @PostMapping("/sneaky/idempotent/{name}")
        @Idempotent
        String idempotent() {
            return sneak(new IOException());
        }

        @SuppressWarnings("unchecked")
        private static <E extends Exception> String sneak(Exception failure) throws E {
            throw (E) failure;
        }

        @ExceptionHandler
        String type(Exception failure) {
            return failure.getClass().getName();
        }
    }

    /** Cannot be proxied, and has a catch-all handler. */
    @RestController
    static final class FinalForgiving {

        private final Catalog catalog;

        FinalForgiving(Catalog catalog) {
            this.catalog = catalog;
        }

        @GetMapping("/final/catalog")
        String catalog(@RequestParam("user") String user) {
            return catalog.search(user);
        }

        @ExceptionHandler(Exception.class)
        String sorry() {
            return "sorry";
        }
    }

    /** Spring rejects these handlers at the first exception, not at startup. */
    @RestController
    static class Ambiguous {

        @GetMapping("/ambiguous")
        String works() {
            return "works";
        }

        @ExceptionHandler(IOException.class)
        void one() {}

        @ExceptionHandler(IOException.class)
        void another() {}
    }

    /** Has a proxy of its own. */
    @RestController
    static class Advised {

        @PostMapping("/secured/{name}")
        @Idempotent
        @PreAuthorize("hasRole('PAYER')")
        Mono<String> secured(@PathVariable("name") String name) {
            return Mono.just("receipt " + run(name));
        }

        @PostMapping("/denied-after/{name}")
        @Idempotent
        @PostAuthorize("false")
        Mono<String> deniedAfter(@PathVariable("name") String name) {
            return Mono.just("receipt " + run(name));
        }

        @PostMapping("/fails-commit/{name}")
        @Idempotent
        @Transactional
        String commit(@PathVariable("name") String name) {
            if (run(name) == 1)
                FailingCommits.FAILURE.set(new DataIntegrityViolationException("a deferred constraint"));
            return "done";
        }

        @PostMapping("/fails-commit-mono/{name}")
        @Idempotent
        @Transactional("reactive")
        Mono<String> commitMono(@PathVariable("name") String name) {
            return Mono.fromSupplier(() -> commit(name));
        }

        @PostMapping("/unknown-commit/{name}")
        @Idempotent
        @Transactional
        String unknownCommit(@PathVariable("name") String name) {
            FailingCommits.FAILURE.set(new TransactionSystemException("connection reset"));
            return "receipt " + run(name);
        }

        /** After this exception Spring reports a rollback, although the database may have committed. */
        @PostMapping("/lost-commit/{name}")
        @Idempotent
        @Transactional
        String lostCommit(@PathVariable("name") String name) {
            FailingCommits.FAILURE.set(new DataAccessResourceFailureException("connection reset"));
            return "receipt " + run(name);
        }

        @PostMapping("/lost-commit-mono/{name}")
        @Idempotent
        @Transactional("reactive")
        Mono<String> lostCommitMono(@PathVariable("name") String name) {
            return Mono.fromSupplier(() -> lostCommit(name));
        }

        @PostMapping("/after-commit/{name}")
        @Idempotent
        @Transactional
        String afterCommit(@PathVariable("name") String name) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    throw new IllegalStateException("the broker is down");
                }
            });
            return "receipt " + run(name);
        }

        /** Spring commits after a checked exception. */
        @PostMapping("/checked/{name}")
        @Idempotent
        @Transactional
        String checked(@PathVariable("name") String name) throws TimeoutException {
            throw new TimeoutException("no receipt for run " + run(name));
        }

        @PostMapping("/checked-mono/{name}")
        @Idempotent
        @Transactional("reactive")
        Mono<String> checkedMono(@PathVariable("name") String name) {
            return Mono.error(() -> new TimeoutException("no receipt for run " + run(name)));
        }

        @PostMapping("/fails-rollback/{name}")
        @Idempotent
        @Transactional
        String rollback(@PathVariable("name") String name) {
            return failsOnce(name);
        }

        @PostMapping("/fails-rollback-mono/{name}")
        @Idempotent
        @Transactional("reactive")
        Mono<String> rollbackMono(@PathVariable("name") String name) {
            return Mono.fromSupplier(() -> failsOnce(name));
        }

        @PostMapping("/audited/{name}")
        @Idempotent
        @PreAuthorize("hasRole('PAYER')")
        Mono<String> audited(@PathVariable("name") String name) {
            return Mono.just("receipt " + run(name));
        }

        @PostMapping("/notified/{name}")
        @Idempotent
        String notified(@PathVariable("name") String name) {
            return "receipt " + run(name);
        }

        @PostMapping("/limited/{name}")
        @Idempotent
        @RateLimited(value = "limited:#{#name}", limit = 1, per = "1h")
        String limited(@PathVariable("name") String name) {
            return "receipt " + run(name);
        }

        @GetMapping("/search")
        @RateLimited(value = "search:#{#user}", limit = 1, per = "1h")
        String search(@RequestParam("user") String user) {
            return "found";
        }
    }

    @RestController
    static class Services {

        /** As if a service behind the controller were limited. */
        @GetMapping("/service")
        String service() {
            throw new RateLimitedException("service", Duration.ofSeconds(3));
        }
    }

    @RestController
    static class OwnRefusal {

        @GetMapping("/own")
        @RateLimited(value = "own", limit = 1, per = "1h")
        String search() {
            return "found";
        }

        @ExceptionHandler(RateLimitedException.class)
        String slowDown() {
            return "slow down";
        }
    }

    @RestControllerAdvice(assignableTypes = Services.class)
    @Order(Ordered.HIGHEST_PRECEDENCE)
    static class CatchAll {

        @ExceptionHandler(Exception.class)
        String sorry() {
            return "sorry";
        }
    }

    @RestControllerAdvice
    static class Errors {

        @ExceptionHandler(AccessDeniedException.class)
        ResponseEntity<String> denied() {
            return ResponseEntity.status(403).body("denied");
        }
    }

    static final class FailingCommits extends AbstractPlatformTransactionManager {

        private static final long serialVersionUID = 1L;
        static final ThreadLocal<RuntimeException> FAILURE = new ThreadLocal<>();

        static void failIfAsked() {
            RuntimeException failure = FAILURE.get();
            FAILURE.remove();
            if (failure != null) throw failure;
        }

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            failIfAsked();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    static final class ReactiveTransactions extends AbstractReactiveTransactionManager {

        private static final long serialVersionUID = 1L;

        @Override
        protected Object doGetTransaction(
                org.springframework.transaction.reactive.TransactionSynchronizationManager of) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                org.springframework.transaction.reactive.TransactionSynchronizationManager of,
                Object transaction,
                TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(
                org.springframework.transaction.reactive.TransactionSynchronizationManager of,
                GenericReactiveTransaction status) {
            return Mono.fromRunnable(FailingCommits::failIfAsked);
        }

        @Override
        protected Mono<Void> doRollback(
                org.springframework.transaction.reactive.TransactionSynchronizationManager of,
                GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @EnableMethodSecurity
    static class Mvc implements WebMvcConfigurer {

        @Bean
        Filter login() {
            return (request, response, chain) -> {
                SecurityContextHolder.getContext()
                        .setAuthentication(caller(((HttpServletRequest) request).getHeader("X-Role")));
                try {
                    chain.doFilter(request, response);
                } finally {
                    SecurityContextHolder.clearContext();
                }
            };
        }

        /** Listens to the container itself, ahead of all other listeners. */
        @Bean
        FilterRegistrationBean<Filter> departures() {
            Filter filter = (request, response, chain) -> {
                String name = StringUtils.getFilename(((HttpServletRequest) request).getRequestURI());
                chain.doFilter(
                        new HttpServletRequestWrapper((HttpServletRequest) request) {
                            @Override
                            public AsyncContext startAsync(ServletRequest in, ServletResponse out) {
                                AsyncContext context = super.startAsync(in, out);
                                context.addListener(new Departure(name));
                                return context;
                            }
                        },
                        response);
                if (request.isAsyncStarted()) ASYNC.put(name, true);
            };
            FilterRegistrationBean<Filter> first = new FilterRegistrationBean<>(filter);
            first.setOrder(0);
            return first;
        }

        private record Departure(String name) implements AsyncListener {

            @Override
            public void onError(AsyncEvent event) {
                GONE.put(name, true);
            }

            @Override
            public void onComplete(AsyncEvent event) {}

            @Override
            public void onTimeout(AsyncEvent event) {}

            @Override
            public void onStartAsync(AsyncEvent event) {}
        }

        @Override
        public void addInterceptors(InterceptorRegistry registry) {
            registry.addInterceptor(new HandlerInterceptor() {
                @Override
                public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
                    if (request.getHeader("X-Stranger") != null) response.setStatus(401);
                    return request.getHeader("X-Stranger") == null;
                }

                @Override
                public void postHandle(
                        HttpServletRequest request, HttpServletResponse response, Object handler, ModelAndView view) {
                    String session = request.getHeader("X-Session");
                    if (session != null) response.addHeader("Set-Cookie", "session=" + session);
                }
            });
        }

        @Controller
        static class Pages {

            @PostMapping("/order/{name}")
            @Idempotent
            String order(@PathVariable("name") String name) {
                run(name);
                return "forward:/thanks";
            }

            @PostMapping("/thanks")
            void thanks(HttpServletResponse response) throws IOException {
                response.setContentType("text/plain;charset=UTF-8");
                for (char each : "danke schön \uD83D\uDE00".toCharArray())
                    response.getWriter().print(each);
            }

            @PostMapping("/alias/{name}")
            String alias(@PathVariable("name") String name) {
                return "forward:/pay/" + name;
            }

            @PostMapping("/redirect/{name}")
            @Idempotent
            String redirect(@PathVariable("name") String name) {
                return "redirect:/orders/" + run(name);
            }

            @PostMapping("/signed/{name}")
            @Idempotent
            @ResponseBody
            String signed(@PathVariable("name") String name, HttpServletRequest request) throws IOException {
                return new String(request.getInputStream().readAllBytes(), UTF_8) + ", run " + run(name);
            }

            @PostMapping("/field/{name}")
            @Idempotent
            @ResponseBody
            String field(@PathVariable("name") String name, HttpServletRequest request) {
                return request.getParameter("item") + ", run " + run(name);
            }

            @PostMapping("/upload/{name}")
            @Idempotent
            @ResponseBody
            String upload(@PathVariable("name") String name, @RequestPart("file") MultipartFile file)
                    throws IOException {
                return new String(file.getBytes(), UTF_8) + ", run " + run(name);
            }

            @PostMapping("/deferred/{name}")
            @Idempotent
            @ResponseBody
            DeferredResult<String> deferred(@PathVariable("name") String name, @RequestParam("timeout") long timeout) {
                DeferredResult<String> result = new DeferredResult<>(timeout);
                var _ = late(name).whenComplete((value, failure) -> {
                    if (failure == null) result.setResult(value);
                    else result.setErrorResult(failure);
                });
                return result;
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @EnableReactiveMethodSecurity
    static class WebFlux {

        @Bean
        WebFilter login() {
            return (exchange, chain) -> {
                var headers = exchange.getRequest().getHeaders();
                if (headers.getFirst("X-Stranger") != null) {
                    exchange.getResponse().setRawStatusCode(401);
                    // Reactor Netty 1.2 may stop reading after a synchronous response (reactor/reactor-netty#4361).
                    exchange.getResponse().getHeaders().set("Connection", "close");
                    return Mono.empty();
                }
                Mono<?> csrf = headers.getFirst("X-Parse-Form") == null ? Mono.empty() : exchange.getFormData();
                return csrf.then(chain.filter(exchange))
                        .contextWrite(
                                ReactiveSecurityContextHolder.withAuthentication(caller(headers.getFirst("X-Role"))));
            };
        }

        @Bean
        @Order(0)
        WebFilter departures() {
            return (exchange, chain) -> chain.filter(exchange)
                    .doOnCancel(() -> GONE.put(
                            StringUtils.getFilename(
                                    exchange.getRequest().getPath().value()),
                            true));
        }

        @RestController
        static class Bodies {

            @PostMapping("/signed/{name}")
            @Idempotent
            Mono<String> signed(@PathVariable("name") String name, ServerWebExchange exchange) {
                return DataBufferUtils.join(exchange.getRequest().getBody())
                        .map(body -> body.toString(UTF_8) + ", run " + run(name));
            }

            @PostMapping("/field/{name}")
            @Idempotent
            Mono<String> field(@PathVariable("name") String name, ServerWebExchange exchange) {
                return exchange.getFormData().map(form -> form.getFirst("item") + ", run " + run(name));
            }

            @PostMapping("/upload/{name}")
            @Idempotent
            Mono<String> upload(@PathVariable("name") String name, @RequestPart("file") FilePart file) {
                return DataBufferUtils.join(file.content())
                        .map(content -> content.toString(UTF_8) + ", run " + run(name));
            }

            @PostMapping("/events/{name}")
            @Idempotent
            Mono<String> events(@PathVariable("name") String name, @RequestBody Flux<PartEvent> parts) {
                return DataBufferUtils.join(parts.map(PartEvent::content))
                        .map(content -> content.toString(UTF_8) + ", run " + run(name));
            }
        }
    }
}
