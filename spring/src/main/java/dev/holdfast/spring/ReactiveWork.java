package dev.holdfast.spring;

import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.util.context.Context;

/**
 * Defers a subscriber's cancellation to the work's next signal. Cancelling does not stop a running future or a blocking
 * call, and afterwards no signal would report its end. Waiting for completion instead would never end an infinite stream.
 *
 * <p>Inside the subscriber's transaction the work is cancelled at once: the cancellation rolls that transaction back, and the
 * rest of the work would run without it.
 */
final class ReactiveWork extends BaseSubscriber<Object> {

    private static final System.Logger LOG = System.getLogger("dev.holdfast.spring");

    /** By name, because Spring's transactions are an optional dependency. */
    private static final String TRANSACTION_KEY = "org.springframework.transaction.reactive.TransactionContext";

    private final FluxSink<Object> caller;
    private final Runnable ended;

    /** The thread that is delivering an element, if any. */
    private volatile @Nullable Thread emitting;

    private ReactiveWork(FluxSink<Object> caller, Runnable ended) {
        this.caller = caller;
        this.ended = ended;
    }

    /** @param ended runs once when the work has ended, before the subscriber gets a terminal signal */
    static Flux<Object> of(Publisher<Object> work, Runnable ended) {
        return Flux.create(caller -> work.subscribe(new ReactiveWork(caller, ended)));
    }

    @Override
    public Context currentContext() {
        return Context.of(caller.contextView());
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        caller.onRequest(this::request).onCancel(() -> {
            // A Mono's subscriber, or take(n), cancels while it receives its last element: the work is at a signal.
            if (Thread.currentThread().equals(emitting) || isInTransaction()) cancel();
            else request(1);
        });
    }

    private boolean isInTransaction() {
        return caller.contextView().stream()
                .anyMatch(entry ->
                        entry.getKey() instanceof Class<?> key && key.getName().equals(TRANSACTION_KEY));
    }

    @Override
    protected void hookOnNext(Object element) {
        emitting = Thread.currentThread();
        caller.next(element);
        emitting = null;
        if (caller.isCancelled()) cancel();
    }

    @Override
    protected void hookOnComplete() {
        ended.run();
        caller.complete();
    }

    @Override
    protected void hookOnError(Throwable failure) {
        ended.run();
        if (caller.isCancelled())
            LOG.log(Level.WARNING, "A guarded method failed after its caller had cancelled", failure);
        else caller.error(failure);
    }

    @Override
    protected void hookOnCancel() {
        ended.run();
    }
}
