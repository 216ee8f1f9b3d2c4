package dev.holdfast.examples.micronaut;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LockLease;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

@Controller("/orders/{id}")
public class Orders {

    private final Holdfast holdfast;

    Orders(Holdfast holdfast) {
        this.holdfast = holdfast;
    }

    /** One payment at a time for each order, in all instances. It waits, so it needs a thread that may. */
    @Post("/pay")
    @ExecuteOn(TaskExecutors.BLOCKING)
    public String pay(long id) throws InterruptedException {
        try (LockLease lease = holdfast.lock("order:" + id).acquire()) {
            return "paid with token " + lease.fencingToken();
        }
    }

    /** The same without blocking, on the event loop. */
    @Post("/ship")
    public CompletionStage<String> ship(long id) {
        return holdfast.lock("order:" + id)
                .withLockAsync(
                        Duration.ofSeconds(30),
                        lease -> CompletableFuture.completedFuture("shipped with token " + lease.fencingToken()));
    }
}
