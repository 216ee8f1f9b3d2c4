package dev.holdfast.spring.web;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.web.context.request.async.WebAsyncManager;
import org.springframework.web.context.request.async.WebAsyncUtils;

/**
 * Keeps an asynchronous request alive after its client has gone, until the real result is there to be rendered and stored.
 *
 * <p>The container ends the request when {@code onError} returns, and Spring would take the error for the result. So the
 * container's thread waits in {@code onError}, as it would for a synchronous handler, and the other listeners see the error
 * only if no result comes within the request's timeout.
 */
final class LastingAsyncContext implements AsyncContext {

    private static final System.Logger LOG = System.getLogger("dev.holdfast.spring");

    /** For a request without a timeout: the servlet API's default. */
    private static final long DEFAULT_WAIT_MILLIS = 30_000;

    private final AsyncContext context;
    private final RecordedResponse response;
    private final WebAsyncManager results;

    /** Set by what comes first: the result, or the error. */
    private final AtomicBoolean decided = new AtomicBoolean();

    /** The dispatch, handed to the thread that waits in {@code onError}. Only that one may still use the context. */
    private final CompletableFuture<Runnable> ending = new CompletableFuture<>();

    private volatile boolean errorHidden = true;

    LastingAsyncContext(AsyncContext context, RecordedResponse response) {
        this.context = context;
        this.response = response;
        this.results = WebAsyncUtils.getAsyncManager(context.getRequest());
        context.addListener(new First());
    }

    private void end(Runnable action) {
        // After a failed write Tomcat may drop the dispatch, and end the request without notifying a listener.
        if (response.isClientGone()) finish();
        if (decided.compareAndSet(false, true) || !ending.complete(action)) action.run();
    }

    private void finish() {
        try {
            if (results.getConcurrentResult() instanceof Throwable) response.fail();
            else response.finish();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The client of a stored response has gone", e);
        }
    }

    /** Listeners are notified in the order in which they were added. */
    private final class First implements AsyncListener {

        @Override
        public void onError(AsyncEvent event) {
            if (!decided.compareAndSet(false, true)) return;
            long timeout = context.getTimeout();
            try {
                ending.get(timeout > 0 ? timeout : DEFAULT_WAIT_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException | ExecutionException | TimeoutException e) {
                if (e instanceof InterruptedException) Thread.currentThread().interrupt();
                if (ending.complete(() -> {})) {
                    errorHidden = false;
                    response.abandon();
                }
            }
            ending.join().run();
        }

        @Override
        public void onTimeout(AsyncEvent event) {
            response.abandon();
        }

        @Override
        public void onComplete(AsyncEvent event) {
            response.abandon();
        }

        @Override
        public void onStartAsync(AsyncEvent event) {}
    }

    private final class Shielded implements AsyncListener {

        private final AsyncListener listener;

        Shielded(AsyncListener listener) {
            this.listener = listener;
        }

        @Override
        public void onError(AsyncEvent event) throws IOException {
            if (!errorHidden) listener.onError(event);
        }

        @Override
        public void onTimeout(AsyncEvent event) throws IOException {
            listener.onTimeout(event);
        }

        @Override
        public void onComplete(AsyncEvent event) throws IOException {
            listener.onComplete(event);
        }

        @Override
        public void onStartAsync(AsyncEvent event) throws IOException {
            listener.onStartAsync(event);
        }
    }

    @Override
    public void addListener(AsyncListener listener) {
        context.addListener(new Shielded(listener));
    }

    @Override
    public void addListener(AsyncListener listener, ServletRequest request, ServletResponse output) {
        context.addListener(new Shielded(listener), request, output);
    }

    @Override
    public void dispatch() {
        end(context::dispatch);
    }

    @Override
    public void dispatch(String path) {
        end(() -> context.dispatch(path));
    }

    @Override
    public void dispatch(ServletContext target, String path) {
        end(() -> context.dispatch(target, path));
    }

    /** A handler that completes the request itself causes no further dispatch. */
    @Override
    public void complete() {
        finish();
        end(context::complete);
    }

    @Override
    public ServletRequest getRequest() {
        return context.getRequest();
    }

    @Override
    public ServletResponse getResponse() {
        return context.getResponse();
    }

    @Override
    public boolean hasOriginalRequestAndResponse() {
        return context.hasOriginalRequestAndResponse();
    }

    @Override
    public void start(Runnable work) {
        context.start(work);
    }

    @Override
    public <T extends AsyncListener> T createListener(Class<T> type) throws ServletException {
        return context.createListener(type);
    }

    @Override
    public void setTimeout(long timeout) {
        context.setTimeout(timeout);
    }

    @Override
    public long getTimeout() {
        return context.getTimeout();
    }
}
