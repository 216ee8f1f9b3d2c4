package dev.holdfast.spring.web;

import dev.holdfast.spring.Idempotent;
import dev.holdfast.spring.RateLimitedException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Handlers of {@link Shop} whose advice catches, retries, or commits after a failure. */
@RestController
class Intrusive {

    private final Shop.Ledger ledger;

    Intrusive(Shop.Ledger ledger) {
        this.ledger = ledger;
    }

    private static Advisor around(String methods, MethodInterceptor advice) {
        return Shop.aspect(methods, Ordered.HIGHEST_PRECEDENCE, advice);
    }

    /** The request's second argument selects what the advice does with a failure. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor catcher(ObjectProvider<Shop.Ledger> ledger) {
        return around("caught*", call -> {
            MethodInvocation again = ((ProxyMethodInvocation) call).invocableClone();
            String how = (String) call.getArguments()[1];
            try {
                return call.proceed();
            } catch (Throwable e) {
                ledger.getObject().book("audit");
                return switch (how) {
                    case "fallback" ->
                        ResponseEntity.ok().header("X-Note", "fallback").body("fallback");
                    case "error" -> ResponseEntity.status(500).body("error");
                    case "proceed" -> call.proceed();
                    case "retry" -> again.proceed();
                    case "handled" -> throw new UnsupportedOperationException(e);
                    case "write" -> write();
                    default -> throw new IllegalStateException(e);
                };
            }
        });
    }

    private static Object write() throws IOException {
        if (RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes servlet) {
            servlet.getResponse().setHeader("X-Note", "failed");
            servlet.getResponse().getWriter().print("failed");
            servlet.getResponse().sendRedirect("/sorry");
        }
        return null;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor reactiveCatcher() {
        return around(
                "resumed",
                call -> Mono.delay(Duration.ofMillis(1)).<Object>flatMap(tick -> {
                    try {
                        return (Mono<?>) call.proceed();
                    } catch (Throwable e) {
                        return Mono.just(ResponseEntity.status(500)
                                .header("X-Note", "failed")
                                .body("failed"));
                    }
                }));
    }

    /** Has no order, so it runs inside the handler's transaction. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor reactiveRecorder(ObjectProvider<Shop.Ledger> ledger) {
        return Shop.aspect(
                "recordedMono",
                Ordered.LOWEST_PRECEDENCE,
                call -> ((Mono<?>) call.proceed())
                        .onErrorResume(e -> ledger.getObject().bookMono("audit").then(Mono.error(e))));
    }

    /** Proceeds at once, but subscribes to the result only after its check. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor reactiveLogin() {
        return around("membersOnly*", call -> {
            Mono<Void> check = "PAYER".equals(call.getArguments()[1])
                    ? Mono.empty()
                    : Mono.error(new ResponseStatusException(HttpStatus.UNAUTHORIZED));
            String failure = "failure " + call.getArguments()[0];
            Object result = call.proceed();
            return result instanceof Mono<?> mono
                    ? check.then(mono.doOnError(e -> Shop.run(failure)).retry(2))
                    : check.thenMany(
                            ((Flux<?>) result).doOnError(e -> Shop.run(failure)).retry(2));
        });
    }

    @PostMapping("/login/mono/{name}")
    @Idempotent
    Mono<String> membersOnlyMono(@PathVariable String name, @RequestHeader("X-Role") String role) {
        return Mono.fromSupplier(() -> "receipt " + Shop.run(name));
    }

    @PostMapping("/login/flux/{name}")
    @Idempotent
    Flux<String> membersOnlyFlux(@PathVariable String name, @RequestHeader("X-Role") String role) {
        return membersOnlyMono(name, role).flux();
    }

    @PostMapping(path = "/login/events/{name}", produces = "text/event-stream")
    @Idempotent
    Flux<String> membersOnlyEvents(@PathVariable String name, @RequestHeader("X-Role") String role) {
        return membersOnlyFlux(name, role);
    }

    @ExceptionHandler(UnsupportedOperationException.class)
    String handled() {
        return "handled";
    }

    @PostMapping("/caught/{how}/{name}")
    @Idempotent
    ResponseEntity<String> caught(@PathVariable String name, @PathVariable String how) {
        return ResponseEntity.ok("receipt " + Shop.run(name));
    }

    @PostMapping("/caught/later/{name}")
    @Idempotent
    Mono<ResponseEntity<String>> resumed(@PathVariable String name) {
        return Mono.just(caught(name, ""));
    }

    @PostMapping("/recorded/{how}/{name}")
    @Idempotent
    ResponseEntity<String> caughtFailure(@PathVariable String name, @PathVariable String how) {
        return ResponseEntity.ok(Shop.failsOnce(name));
    }

    @PostMapping("/recorded/mono/{name}")
    @Idempotent
    @Transactional("reactive")
    Mono<String> recordedMono(@PathVariable String name, @RequestParam(defaultValue = "false") boolean checked) {
        // Spring commits after a checked exception.
        return Mono.fromSupplier(() -> Shop.failsOnce(name)).onErrorMap(e -> checked ? new TimeoutException() : e);
    }

    @PostMapping("/second-run-books/{how}/{name}")
    @Idempotent
    ResponseEntity<String> caughtTwice(@PathVariable String name, @PathVariable String how) {
        if (Shop.run(name) == 2) ledger.book("payment");
        throw new IllegalStateException("the broker is down");
    }

    @PostMapping("/throttled/{name}")
    @Idempotent
    String throttled(@PathVariable String name, @RequestParam boolean write) {
        if (write) ledger.book(name);
        else ledger.look();
        throw new RateLimitedException("gateway", Duration.ofSeconds(3));
    }
}
