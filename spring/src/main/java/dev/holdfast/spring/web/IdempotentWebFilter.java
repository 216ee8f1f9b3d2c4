package dev.holdfast.spring.web;

import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Decorates the response to each WebFlux request that has a key, and ends the attempt that {@link FluxAdapter} may begin. From
 * the claim on, a client that disconnects cancels nothing: its retry gets the response.
 */
@Order(Ordered.LOWEST_PRECEDENCE - 100)
final class IdempotentWebFilter implements WebFilter, AopInfrastructureBean {

    private final Handlers handlers;

    IdempotentWebFilter(Handlers handlers) {
        this.handlers = handlers;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        if (!handlers.exist() || exchange.getRequest().getHeaders().getFirst(IdempotencyKey.HEADER) == null)
            return chain.filter(exchange);
        return Mono.create(sink -> {
            RecordedFluxResponse response = new RecordedFluxResponse(exchange.getResponse());
            exchange.getAttributes().put(RecordedFluxResponse.ATTRIBUTE, response);
            Disposable.Swap work = Disposables.swap();
            sink.onCancel(() -> {
                if (response.cancel()) work.dispose();
            });
            work.update(Mono.defer(() ->
                            chain.filter(exchange.mutate().response(response).build()))
                    .then(Mono.defer(response::finish))
                    .onErrorResume(response::fail)
                    .contextWrite(sink.contextView())
                    .subscribe(null, sink::error, sink::success));
        });
    }
}
