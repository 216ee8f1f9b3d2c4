package dev.holdfast.spring.app;

import dev.holdfast.Holdfast;
import dev.holdfast.spring.Idempotent;
import dev.holdfast.spring.Locked;
import dev.holdfast.spring.OnBusy;
import dev.holdfast.spring.Permits;
import dev.holdfast.spring.RateLimited;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.method.configuration.EnableReactiveMethodSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.ReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The shop's web layer on WebFlux, with the same routes as {@link Mvc}. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@EnableReactiveMethodSecurity
class WebFlux {

    @Bean
    SecurityWebFilterChain security(ServerHttpSecurity http) {
        return http.csrf(csrf -> csrf.disable())
                .httpBasic(Customizer.withDefaults())
                .authorizeExchange(exchanges -> exchanges.anyExchange().authenticated())
                .build();
    }

    @Bean
    ReactiveUserDetailsService users() {
        return name ->
                Mono.just(User.withUsername(name).password("{noop}secret").build());
    }

    @RestController
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Payments {
        private final Ledger ledger;
        private final Audit audit;
        private final Holdfast holdfast;

        Payments(Ledger ledger, Audit audit, Holdfast holdfast) {
            this.ledger = ledger;
            this.audit = audit;
            this.holdfast = holdfast;
        }

        @PostMapping("/payments/{account}")
        @PreAuthorize("@audit.mayPay()")
        @Idempotent
        @CircuitBreaker(name = "payments", fallbackMethod = "fallback")
        @Locked("payment:#{#account}")
        public Mono<String> pay(@PathVariable String account) {
            return Mono.fromSupplier(() -> "payment " + ledger.book(account, audit.duringPayment))
                    .subscribeOn(Schedulers.boundedElastic());
        }

        public Mono<String> fallback(String account, Throwable failure) {
            return Mono.just("fallback after " + failure);
        }

        @GetMapping("/alone")
        @Locked(value = "alone", onBusy = OnBusy.THROW)
        public Mono<String> alone() {
            return Mono.just("");
        }

        @GetMapping("/alone-async")
        public CompletionStage<String> aloneAsync() {
            return holdfast.lock("alone").withLockAsync(Duration.ZERO, lease -> CompletableFuture.completedFuture(""));
        }

        @GetMapping("/gateway")
        @Permits(name = "gateway", limit = 1, policy = Permits.Policy.REJECT)
        public Mono<String> gateway() {
            return Mono.just("");
        }

        @GetMapping("/rates/{client}")
        @RateLimited(value = "rates:#{#client}", limit = 2, per = "1h")
        public Mono<String> rates(@PathVariable String client) {
            return Mono.just("");
        }

        @GetMapping("/refunds")
        public Mono<String> refunds() {
            return Mono.error(new UnsupportedOperationException());
        }
    }
}
