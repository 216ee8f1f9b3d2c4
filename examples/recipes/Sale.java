import dev.holdfast.Holdfast;
import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.Reservation.Settlement;
import dev.holdfast.saga.Saga;
import java.time.Duration;

/**
 * A saga that sells one unit of stock. It uses the class Checkout of docs/features/sagas.md.
 *
 * <p>The compensation does not repeat tryAdd, because that could add the unit twice.
 */
class Sale {
    record Cart(String order, String reservationId) {} // start with new Cart(order, "")

    static final Codec<Cart> CODEC = Codec.of(
            cart -> cart.reservationId() + ":" + cart.order(),
            text -> new Cart(text.split(":", 2)[1], text.split(":", 2)[0]));

    static Saga<Cart> saga(Holdfast holdfast, Checkout.Service bank, Checkout.Service carrier) {
        CounterOptions options = CounterOptions.defaults().withSessionRetention(Duration.ofHours(24)); // recovery may repeat the commit
        BoundedCounter stock = holdfast.counters().bounded("stock:4711", 0, Long.MAX_VALUE, options);
        CounterOptions twoDays = CounterOptions.defaults().withExpiry(Duration.ofDays(2)); // longer than the session retention

        Saga.Compensation<Cart> returnUnit = (cart, call) -> {
            String id = cart.reservationId();
            if (id.isEmpty() || stock.reservation(id).cancel() != Settlement.COMMITTED) return; // nothing is deducted now
            if (holdfast.counter("returned:" + id, twoDays).increment() == 1) stock.tryAdd(1); // at most once
        };
        return Saga.named("sale", CODEC)
                .step("reserve", (cart, call) -> {
                    var item = stock.reserve(1, Duration.ofMinutes(10)).orElseThrow(() -> new IllegalStateException("sold out"));
                    return new Cart(cart.order(), item.id());
                }, returnUnit)
                .step("charge", action(bank), compensation(bank))
                .step("commit", (cart, call) -> {
                    if (stock.reservation(cart.reservationId()).commit() == Settlement.COMMITTED) return cart;
                    throw new IllegalStateException("the reservation has expired");
                }, returnUnit)
                .step("ship", action(carrier), compensation(carrier))
                .build();
    }

    private static Saga.Action<Cart> action(Checkout.Service service) {
        return (cart, call) -> {
            service.perform(cart.order(), call.stepKey());
            return cart;
        };
    }

    private static Saga.Compensation<Cart> compensation(Checkout.Service service) {
        return (cart, call) -> service.undo(call.stepKey(), call.stepKey() + ":undo");
    }
}
