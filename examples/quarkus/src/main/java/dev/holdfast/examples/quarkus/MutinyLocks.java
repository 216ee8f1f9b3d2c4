package dev.holdfast.examples.quarkus;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LockLease;
import io.quarkus.vertx.core.runtime.context.VertxContextSafetyToggle;
import io.smallrye.common.vertx.VertxContext;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Function;

public class MutinyLocks {

    public static <T> Uni<T> withLock(DistributedLock lock, Duration wait, Function<LockLease, Uni<T>> work) {
        return Uni.createFrom().deferred(() -> {
            Context caller = Objects.requireNonNull(Vertx.currentContext(), "subscribe on a Vert.x context");
            Context own = VertxContext.createNewDuplicatedContext(caller);
            VertxContextSafetyToggle.setContextSafe(own, true);
            var result =
                    lock.withLockAsync(wait, on(own), lease -> work.apply(lease).subscribeAsCompletionStage());
            return Uni.createFrom().completionStage(result).emitOn(on(caller));
        });
    }

    private static Executor on(Context context) {
        return task -> context.runOnContext(unused -> task.run());
    }
}
