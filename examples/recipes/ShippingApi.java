import dev.holdfast.spring.Locked;
import java.util.concurrent.CompletableFuture;
import org.springframework.web.bind.annotation.*;
import reactor.core.publisher.Mono;

/** Your client with an asynchronous API. */
interface Carrier {
    CompletableFuture<String> ship(String order);
}

/** Wraps a future in a Mono, so that the wait for the lock blocks no event loop. */
@RestController
class ShippingApi {
    private final Carrier carrier;

    ShippingApi(Carrier carrier) {
        this.carrier = carrier;
    }

    @PostMapping("/orders/{order}/shipment")
    @Locked("order:#{#order}")
    public Mono<String> ship(@PathVariable String order) {
        return Mono.fromFuture(() -> carrier.ship(order));
    }
}
