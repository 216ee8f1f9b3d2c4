package dev.holdfast.spring.web;

import dev.holdfast.lock.internal.Futures;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.servlet.HandlerExecutionChain;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import org.springframework.web.util.ContentCachingResponseWrapper;
import org.springframework.web.util.ServletRequestPathUtils;

/**
 * Carries out the requests to {@link dev.holdfast.spring.Idempotent} handlers of Spring MVC once. The answer is kept before
 * the client gets it.
 */
final class IdempotentFilter extends OncePerRequestFilter implements Ordered {

    private static final String RUNNING = IdempotentFilter.class.getName();

    /** A request whose handler has begun, also while its result is still to come. */
    private record Running(Attempt attempt, ContentCachingResponseWrapper response, Set<String> othersHeaders) {}

    private final Supplier<List<RequestMappingHandlerMapping>> mappings;
    private final Supplier<Requests> requests;

    /** Asks for both at the first request: the web server needs this object before Spring has made them. */
    IdempotentFilter(Supplier<List<RequestMappingHandlerMapping>> mappings, Supplier<Requests> requests) {
        this.mappings = mappings;
        this.requests = requests;
    }

    /** After those that find out who the user is. */
    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE - 100;
    }

    /** The result of asynchronous work is written in a dispatch of its own. */
    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        if (request.getAttribute(RUNNING) instanceof Running running) {
            carryOut(running, request, response, chain);
            return;
        }
        Requests.Terms terms = requests.get().concern(request.getMethod()) ? terms(request) : null;
        if (terms == null) {
            chain.doFilter(request, response);
            return;
        }
        String key;
        try {
            key = Requests.key(request.getHeader(Requests.HEADER));
        } catch (IllegalArgumentException e) {
            refuse(Problem.BAD_KEY, response);
            return;
        }
        if (key == null) {
            if (terms.required()) refuse(Problem.NO_KEY, response);
            else chain.doFilter(request, response);
            return;
        }
        RepeatableRequest whole = RepeatableRequest.read(request);
        if (whole == null) {
            refuse(Problem.TOO_LARGE, response);
            return;
        }
        Principal user = request.getUserPrincipal();
        String query = request.getQueryString() == null ? "" : '?' + request.getQueryString();
        Attempt attempt = Requests.begin(
                terms,
                key,
                user == null ? "" : user.getName(),
                request.getMethod(),
                request.getRequestURI() + query,
                whole.fingerprint());
        Attempt.Refusal refusal = Futures.join(attempt.decision());
        if (refusal != null) {
            if (refusal.answer() != null) repeat(refusal.answer(), response);
            else if (refusal.problem() != null) refuse(refusal.problem(), response);
            return;
        }
        Running running = new Running(
                attempt, new ContentCachingResponseWrapper(response), Set.copyOf(response.getHeaderNames()));
        whole.setAttribute(RUNNING, running);
        carryOut(running, whole, running.response, chain);
    }

    /** Null if the request is for no such handler. */
    private Requests.@Nullable Terms terms(HttpServletRequest request) {
        if (!ServletRequestPathUtils.hasParsedRequestPath(request)) ServletRequestPathUtils.parseAndCache(request);
        for (RequestMappingHandlerMapping mapping : mappings.get()) {
            try {
                HandlerExecutionChain found = mapping.getHandler(request);
                if (found != null) return requests.get().of(found.getHandler());
            } catch (Exception e) {
                // There is no handler for it, and Spring says so when it looks for one.
            }
        }
        return null;
    }

    private void carryOut(Running running, HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        try {
            chain.doFilter(request, response);
        } catch (Throwable e) {
            Futures.join(running.attempt.failed(e));
            throw e;
        }
        if (isAsyncStarted(request)) {
            request.getAsyncContext().addListener(new End(running.attempt));
            return;
        }
        ContentCachingResponseWrapper written = running.response;
        if (written.getStatus() >= 400) {
            Futures.join(running.attempt.failed(new IllegalStateException("answered " + written.getStatus())));
        } else {
            Answer own = answer(running);
            Answer first = Futures.join(running.attempt.done(own));
            if (first != null && !first.equals(own)) {
                written.resetBuffer();
                repeat(first, written);
            }
        }
        written.copyBodyToResponse();
    }

    private static Answer answer(Running running) {
        ContentCachingResponseWrapper written = running.response;
        List<Answer.Header> headers = new ArrayList<>();
        String type = written.getContentType();
        if (type != null) headers.add(new Answer.Header(HttpHeaders.CONTENT_TYPE, type));
        for (String name : Set.copyOf(written.getHeaderNames()))
            if (Answer.isRepeatable(name)
                    && !running.othersHeaders.contains(name)
                    && !name.equalsIgnoreCase(HttpHeaders.CONTENT_TYPE))
                for (String value : written.getHeaders(name)) headers.add(new Answer.Header(name, value));
        return Answer.of(running.attempt.request(), written.getStatus(), headers, written.getContentAsByteArray());
    }

    private static void repeat(Answer answer, HttpServletResponse response) throws IOException {
        response.setStatus(answer.status());
        answer.headers(response::setHeader, response::addHeader);
        response.setHeader(Requests.REPLAYED, "true");
        response.getOutputStream().write(answer.content());
    }

    private static void refuse(Problem problem, HttpServletResponse response) throws IOException {
        response.setStatus(problem.status());
        response.setContentType(Problem.MEDIA_TYPE);
        if (problem.retryAfter() > 0)
            response.setHeader(HttpHeaders.RETRY_AFTER, Integer.toString(problem.retryAfter()));
        response.getOutputStream().write(problem.json());
    }

    /** The container may give up waiting for asynchronous work, which goes on. */
    private record End(Attempt attempt) implements AsyncListener {

        @Override
        public void onComplete(AsyncEvent event) {
            attempt.unanswered();
        }

        @Override
        public void onTimeout(AsyncEvent event) {
            attempt.unanswered();
        }

        @Override
        public void onError(AsyncEvent event) {}

        @Override
        public void onStartAsync(AsyncEvent event) {
            event.getAsyncContext().addListener(this);
        }
    }
}
