package dev.holdfast.spring;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.rate.Decision;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.spi.Subscription;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInvocation;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.core.ReactiveAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Guards methods that return a reactive type: each subscription acquires without blocking, calls the method, and
 * releases when its {@linkplain ReactiveWork work has ended}. The chain's context carries what is held, for nested calls.
 */
final class ReactiveCalls {

    private ReactiveCalls() {}

    static Object guarded(
            Guards guards,
            ReactiveAdapter adapter,
            Holdfast holdfast,
            GuardedClient client,
            MethodInvocation invocation) {
        Publisher<Object> result = Flux.defer(() -> call(invocation, adapter));
        for (int i = guards.held().size() - 1; i >= 0; i--)
            result = guarded(guards.held().get(i), holdfast, client, invocation, result);
        Rate rate = guards.rate();
        return adapter.fromPublisher(
                rate == null ? result : admission(rate, holdfast, invocation).thenMany(result));
    }

    private static Mono<Decision> admission(Rate rate, Holdfast holdfast, MethodInvocation invocation) {
        return Mono.defer(() -> {
            RateLimiter limiter = rate.limiter(holdfast, invocation);
            return Mono.fromCompletionStage(limiter.tryAcquireAsync(1, rate.patience()))
                    .doOnNext(decision -> Rate.check(limiter, decision));
        });
    }

    /** A subscription may come again, as by a retry, and an invocation proceeds only once. */
    private static Publisher<Object> call(MethodInvocation invocation, ReactiveAdapter adapter) {
        try {
            MethodInvocation once =
                    invocation instanceof ProxyMethodInvocation proxied ? proxied.invocableClone() : invocation;
            // The proxy's call has returned by now, and inner aspects bind their arguments from the exposed invocation.
            return adapter.toPublisher(ExposeInvocationInterceptor.INSTANCE.invoke(once));
        } catch (Throwable e) {
            return Mono.error(e);
        }
    }

    private static Publisher<Object> guarded(
            Guard guard, Holdfast holdfast, GuardedClient client, MethodInvocation invocation, Publisher<Object> work) {
        return Flux.deferContextual(context -> {
            Demand demand = guard.demand(holdfast, client, invocation.getThis(), invocation.getArguments());
            return Flux.usingWhen(
                    Mono.fromSupplier(() -> new Subscribed(demand, context)),
                    subscribed -> subscribed.run(guard, work),
                    subscribed -> Mono.fromRunnable(subscribed::end));
        });
    }

    /**
     * One subscription. It exists before anything is asked for, and is told of the end in any case: so a lease that
     * arrives while the subscription is cancelled is released too.
     */
    private static final class Subscribed {

        private final Entry entry;
        private final CompletableFuture<? extends Optional<? extends Lease>> asked;

        /** Completes when the entry has what was asked for: true, or false if others held it. */
        private final CompletableFuture<Boolean> acquired;

        private volatile boolean ended;

        /** The subscription, and its work once that has begun. The last to end releases. */
        private final AtomicInteger users = new AtomicInteger(1);

        /** Completes with the reason if the work has to stop. Kept here, because the client does not. */
        private CompletableFuture<LeaseLostException> lost = new CompletableFuture<>();

        private volatile boolean stopped;

        Subscribed(Demand demand, ContextView context) {
            entry = new Entry(demand, key -> context.getOrDefault(key, null));
            if (entry.isComplete()) {
                asked = CompletableFuture.completedFuture(Optional.empty());
                acquired = CompletableFuture.completedFuture(true);
                return;
            }
            Subscription wait = demand.client().log().waiting(demand);
            Duration timeout = Objects.requireNonNullElse(demand.patience(), LeaseSource.FOREVER);
            asked = entry.missing().async().apply(timeout).toCompletableFuture();
            acquired = asked.whenComplete((lease, failure) -> wait.close()).thenApply(lease -> {
                lease.ifPresent(entry::add);
                return lease.isPresent();
            });
        }

        Publisher<Object> run(Guard guard, Publisher<Object> work) {
            return Mono.fromFuture(answer(), true).flatMapMany(held -> {
                if (held) return users.compareAndSet(1, 2) ? ReactiveWork.of(guarded(work), this::leave) : Flux.empty();
                if (guard.onBusy() != OnBusy.SKIP)
                    return Flux.error(entry.demand().busy());
                entry.demand().client().log().skipped(guard, entry.demand());
                return Flux.empty();
            });
        }

        /** What was acquired, for as long as somebody waits for it: Reactor reports failures that nobody waits for. */
        @SuppressWarnings("FutureReturnValueIgnored") // Its failure is passed on.
        private CompletableFuture<Boolean> answer() {
            CompletableFuture<Boolean> answer = new CompletableFuture<>();
            acquired.whenComplete((held, failure) -> {
                if (ended) return;
                if (failure == null) answer.complete(held);
                else answer.completeExceptionally(failure);
            });
            return answer;
        }

        private Flux<Object> guarded(Publisher<Object> work) {
            Flux<Object> running = Flux.from(work).contextWrite(Context.of(entry.holds()));
            if (entry.demand().mayBeLost()) return running;
            lost = entry.lost();
            // The work is cancelled, and a transaction within it rolled back. Its subscriber gets the reason.
            return running.takeUntilOther(Mono.fromFuture(lost, true).doOnNext(reason -> stop()))
                    .concatWith(Flux.defer(() -> stopped ? Flux.error(lost.join()) : Flux.empty()));
        }

        private void stop() {
            stopped = true;
            entry.holds().values().forEach(SharedLease::leaveToExpireIfLost);
        }

        @SuppressWarnings("FutureReturnValueIgnored") // Its failure was that of the subscription.
        void end() {
            ended = true;
            // If it is too late to give up, the lease has arrived, or does so at this moment.
            asked.cancel(false);
            acquired.whenComplete((held, failure) -> leave());
        }

        private void leave() {
            if (users.decrementAndGet() == 0) entry.leaveAsync();
        }
    }
}
