package dev.holdfast.spring;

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
 */
final class ReactiveWork extends BaseSubscriber<Object> {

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
            if (Thread.currentThread().equals(emitting)) cancel();
            else request(1);
        });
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
        caller.error(failure);
    }

    @Override
    protected void hookOnCancel() {
        ended.run();
    }
}
