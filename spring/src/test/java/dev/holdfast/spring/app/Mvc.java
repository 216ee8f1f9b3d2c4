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
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The shop's web layer on Spring MVC. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@EnableMethodSecurity
class Mvc {

    @Bean
    SecurityFilterChain security(HttpSecurity http) throws Exception {
        return http.csrf(csrf -> csrf.disable())
                .httpBasic(Customizer.withDefaults())
                .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                .build();
    }

    @Bean
    UserDetailsService users() {
        return name -> User.withUsername(name).password("{noop}secret").build();
    }

    @RestController
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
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
        @Locked("account:#{#account}")
        @Transactional
        public String pay(@PathVariable String account) {
            return "payment " + ledger.book(account, audit.duringPayment);
        }

        public String fallback(String account, Throwable failure) {
            return "fallback after " + failure;
        }

        @GetMapping("/alone")
        @Locked(value = "alone", onBusy = OnBusy.THROW)
        public String alone() {
            return "";
        }

        @GetMapping("/alone-async")
        public CompletionStage<String> aloneAsync() {
            return holdfast.lock("alone").withLockAsync(Duration.ZERO, lease -> CompletableFuture.completedFuture(""));
        }

        @GetMapping("/gateway")
        @Permits(name = "gateway", limit = 1, policy = Permits.Policy.REJECT)
        public String gateway() {
            return "";
        }

        @GetMapping("/rates/{client}")
        @RateLimited(value = "rates:#{#client}", limit = 2, per = "1h")
        public String rates(@PathVariable String client) {
            return "";
        }

        @GetMapping("/refunds")
        public String refunds() {
            throw new UnsupportedOperationException();
        }
    }
}
