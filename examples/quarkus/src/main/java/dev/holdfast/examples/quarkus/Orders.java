package dev.holdfast.examples.quarkus;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LockLease;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

@Path("/orders/{id}")
public class Orders {

    private final Holdfast holdfast;

    Orders(Holdfast holdfast) {
        this.holdfast = holdfast;
    }

    /** One payment at a time for each order, in all instances. */
    @POST
    @Path("/pay")
    public String pay(@PathParam("id") long id) throws InterruptedException {
        try (LockLease lease = holdfast.lock("order:" + id).acquire()) {
            return "paid with token " + lease.fencingToken();
        }
    }

    /** The same without blocking, as on an event loop. */
    @POST
    @Path("/ship")
    public CompletionStage<String> ship(@PathParam("id") long id) {
        return holdfast.lock("order:" + id)
                .withLockAsync(
                        Duration.ofSeconds(30),
                        lease -> CompletableFuture.completedFuture("shipped with token " + lease.fencingToken()));
    }
}
