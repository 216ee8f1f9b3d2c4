import dev.holdfast.lock.*;
import java.time.Duration;
import java.util.concurrent.*;
import java.util.function.Function;

/** Runs asynchronous work under a multi-lock. docs/features/async.md has the rules under "Releasing by hand". */
public class MultiLocks {

    public static <T> CompletionStage<T> withLocks(MultiLock locks, Duration wait, Function<MultiLease, CompletionStage<T>> work) {
        var acquisition = locks.tryAcquireAsync(wait).toCompletableFuture();
        CompletableFuture<T> result = acquisition.thenCompose(acquired -> {
            MultiLease lease = acquired.orElseThrow(() -> new NotAcquiredException(locks.names().toString()));
            CompletionStage<T> done = CompletableFuture.completedFuture(lease).thenCompose(held -> {
                if (!held.isHeld()) throw new LeaseLostException(held.name());
                return work.apply(held);
            });
            return done.exceptionally(failure -> null).thenCompose(ended -> lease.releaseAsync()).thenCompose(released -> done);
        }).copy(); // a caller must not cancel the stage that releases
        result.whenComplete((value, failure) -> acquisition.cancel(false));
        return result;
    }
}
