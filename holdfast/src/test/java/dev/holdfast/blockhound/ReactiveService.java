package dev.holdfast.blockhound;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.redis.redisson.RedissonTransport;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.redisson.Redisson;
import org.redisson.config.Config;
import reactor.blockhound.BlockHound;
import reactor.blockhound.BlockingOperationError;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A cold JVM under BlockHound. Arguments: the server's URI and a client library. */
final class ReactiveService {

    static final int CALLS = 2_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The callers of all blocking calls, because the library catches some errors. */
    private static final Set<String> REPORTED = new ConcurrentSkipListSet<>();

    private ReactiveService() {}

    public static void main(String[] args) throws Exception {
        BlockHound.install(builder -> builder.blockingMethodCallback(method -> {
            Error error = new BlockingOperationError(method);
            REPORTED.add(Arrays.stream(error.getStackTrace())
                    .map(frame -> frame.getClassName() + '.' + frame.getMethodName())
                    .filter(frame -> !frame.matches("(java|jdk|sun|reactor)\\..*"))
                    .skip(1)
                    .limit(5)
                    .toList()
                    .toString());
            throw error;
        }));
        Holdfast holdfast = connect(args[0], args[1]);
        // Otherwise the first latch blocks its caller until the subscription is confirmed.
        holdfast.meetings();

        System.out.println("succeeded " + callConcurrently(holdfast));
        System.out.println("reported " + REPORTED);

        holdfast.lock("held").acquireAsync().toCompletableFuture().join();
        System.out.println("acquire " + outcome(() -> holdfast.lock("held").acquire()));
        System.out.println("continuation " + blockInContinuation(holdfast));
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    private static Holdfast connect(String uri, String library) {
        if (library.equals("LETTUCE"))
            return Holdfast.builder(uri).commandTimeout(TIMEOUT).connect();
        Config config = new Config();
        config.useSingleServer().setAddress(uri);
        // BlockHound reports the idle threads of Redisson's default executor, which are Netty threads.
        config.setExecutor(Executors.newCachedThreadPool());
        return Holdfast.over(RedissonTransport.of(Redisson.create(config), TIMEOUT));
    }

    private static Long callConcurrently(Holdfast holdfast) {
        List<IntFunction<CompletionStage<?>>> calls = List.of(
                i -> holdfast.lock("order:" + i % 8).acquireAsync().thenCompose(Lease::releaseAsync),
                i -> holdfast.lock("own:" + i).acquireAsync().thenCompose(Lease::releaseAsync),
                i -> holdfast.lock("busy").tryAcquireAsync(Duration.ofMillis(i)),
                i -> holdfast.plainLock("plain:" + i).acquireAsync().thenCompose(Lease::releaseAsync),
                i -> holdfast.all("a:" + i, "b:" + i).acquireAsync().thenCompose(Lease::releaseAsync),
                i -> holdfast.readWriteLock("page").readLock().acquireAsync().thenCompose(Lease::releaseAsync),
                i -> holdfast.semaphore("pool", 10).acquireAsync().thenCompose(Lease::releaseAsync),
                i -> holdfast.latch("start:" + i, 1).countDownAsync("service"),
                i -> holdfast.counter("views").incrementAsync(),
                i -> holdfast.bounded("stock", 0, CALLS).reserveAsync(1),
                i -> holdfast.ids("orders").nextAsync(),
                i -> holdfast.rateLimiter("api", RateLimit.perSecond(100)).tryAcquireAsync(),
                i -> holdfast.idempotency(Codec.text())
                        .onceAsync("payment:" + i, () -> CompletableFuture.completedFuture("paid")));
        return Flux.range(0, CALLS)
                .flatMap(
                        i -> Mono.fromCompletionStage(
                                        () -> calls.get(i % calls.size()).apply(i))
                                .subscribeOn(Schedulers.parallel())
                                .thenReturn(i)
                                .onErrorResume(failure -> {
                                    REPORTED.add(failure.toString());
                                    return Mono.empty();
                                }),
                        CALLS)
                .count()
                .block();
    }

    /** Without an executor, the continuation runs inside the library's methods, on an event loop. */
    private static String blockInContinuation(Holdfast holdfast) throws InterruptedException {
        Holdfast inline =
                Holdfast.builder(holdfast.transport()).callbacks(Runnable::run).connect();
        AtomicBoolean onEventLoop = new AtomicBoolean();
        // Now and then another thread delivers the grant, and that one may block.
        while (true) {
            Lease first = holdfast.lock("next").acquire();
            CompletionStage<LockLease> second = inline.lock("next").acquireAsync();
            CompletionStage<String> outcome = second.thenRun(() -> {
                        onEventLoop.set(Thread.currentThread() instanceof FastThreadLocalThread);
                        LockSupport.parkNanos(1);
                    })
                    .handle((nothing, failure) -> failure == null
                            ? "returned"
                            : failure.getCause().getClass().getSimpleName());
            first.close();
            String result = outcome.toCompletableFuture().join();
            if (onEventLoop.get()) return result;
            second.toCompletableFuture().join().close();
        }
    }

    private static String outcome(Callable<?> call) {
        return Mono.fromCallable(call)
                .subscribeOn(Schedulers.parallel())
                .thenReturn("returned")
                .onErrorResume(failure -> Mono.just(failure.getClass().getSimpleName()))
                .block();
    }
}
