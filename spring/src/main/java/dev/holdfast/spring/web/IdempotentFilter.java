package dev.holdfast.spring.web;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Wraps each servlet request that has a key, since it may be forwarded to an idempotent handler, and ends its attempt. The
 * wrappers pass everything through until {@link MvcAdapter} begins one.
 */
@Order(Ordered.LOWEST_PRECEDENCE - 100)
final class IdempotentFilter extends OncePerRequestFilter implements AopInfrastructureBean {

    private final Handlers handlers;

    IdempotentFilter(Handlers handlers) {
        this.handlers = handlers;
    }

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        return request.getDispatcherType() == DispatcherType.INCLUDE
                || !handlers.exist()
                || request.getHeader(IdempotencyKey.HEADER) == null;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        // The container closes the response after a forward. So this filter has to run for that dispatch too.
        request.removeAttribute(getAlreadyFilteredAttributeName());
        RecordedRequest known = RecordedRequest.of(request);
        RecordedRequest recorded = known != null ? known : new RecordedRequest(request, new RecordedResponse(response));
        RecordedResponse output = recorded.response();
        output.async(false);
        try {
            chain.doFilter(known != null ? request : recorded, known != null ? response : output);
        } catch (Throwable e) {
            if (!output.fail()) throw e;
            return;
        }
        if (!output.isAsync()) output.finish();
    }
}
