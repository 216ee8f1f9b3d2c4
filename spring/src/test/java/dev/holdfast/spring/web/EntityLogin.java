package dev.holdfast.spring.web;

import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.security.Principal;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.web.server.WebFilter;
import reactor.core.publisher.Mono;

/** Token filters of {@link Shop} that make its own entity the principal of a request with {@link #HEADER}. */
class EntityLogin {

    static final String HEADER = "X-Token";

    record Customer(long id) {}

    private final Principal customer = new UsernamePasswordAuthenticationToken(new Customer(7), null, List.of());

    @Bean
    Filter servletTokens() {
        return (request, response, chain) -> {
            HttpServletRequest loggedIn = new HttpServletRequestWrapper((HttpServletRequest) request) {
                @Override
                public Principal getUserPrincipal() {
                    return customer;
                }
            };
            chain.doFilter(loggedIn.getHeader(HEADER) == null ? request : loggedIn, response);
        };
    }

    @Bean
    WebFilter reactiveTokens() {
        return (exchange, chain) -> chain.filter(
                exchange.getRequest().getHeaders().getFirst(HEADER) == null
                        ? exchange
                        : exchange.mutate().principal(Mono.just(customer)).build());
    }
}
