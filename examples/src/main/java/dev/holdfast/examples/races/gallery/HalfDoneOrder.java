package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.Codec;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.saga.Saga;
import dev.holdfast.saga.SagaRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Orders of three steps in three stores: an item is reserved in Redis, money is taken in a database, a label is printed
 * into a file. The carrier refuses one order in eight, and the JVM of one clerk is killed during its work. Each step
 * and its compensation can be repeated: they set and remove an entry under the order's name.
 */
@Card(
        name = "saga",
        title = "three-step orders across three data stores, some of which fail halfway",
        trouble = "When a step fails, or the process is killed before it, the money is taken and nothing is shipped.",
        cure = "A saga journals each step, so another process can finish the order or run its compensations.")
final class HalfDoneOrder implements Race {

    /** Another clerk continues the order of a killed clerk when this lease has expired. */
    private static final LeaseOptions SHORT = LeaseOptions.defaults().withDuration(Duration.ofMillis(500));

    private static final int LOOKS = 600;

    /** Marks the orders of the clerk that is killed, in their names. */
    private static final String KILLED = "killed";

    private @Nullable Place office;

    @Override
    public boolean killsOne() {
        return true;
    }

    @Override
    public void prepare(Place here) throws SQLException {
        here.sql().update("CREATE TABLE received(customer_order VARCHAR(80))");
        here.sql().update("CREATE TABLE payment(customer_order VARCHAR(80) PRIMARY KEY)");
    }

    @Override
    public void open(Place here) {
        office = here;
    }

    @Override
    public void naive(Place here) throws SQLException, IOException {
        String order = receive(here);
        try {
            reserve(here, order);
            charge(here, order);
            // naive: if this fails or never runs, nobody undoes the earlier steps
            ship(here, order);
        } catch (IllegalStateException refused) {
            here.tally("refused");
        }
    }

    @Override
    public void remedy(Place here) throws SQLException, InterruptedException {
        String order = receive(here);
        try {
            // remedy: recorded in a journal, so another process can continue
            clerk(here).run(order, order);
        } catch (LeaseLostException late) {
            here.tally("late"); // another clerk has resumed it, or will
        }
        if (here.attempt() % 20 == 19) {
            clerk(here).resumeAll();
        }
    }

    private static SagaRunner<String> clerk(Place here) {
        Saga<String> saga = Saga.named(here.name("order").replace(':', '-'), Codec.text())
                .step("reserve", (order, call) -> reserve(here, order), (order, call) -> free(here, order))
                .step("charge", (order, call) -> charge(here, order), (order, call) -> refund(here, order))
                .step("ship", (order, call) -> ship(here, order), (order, call) -> unship(here, order))
                .build();
        return SagaRunner.builder(here.holdfast().locks(), here.counters(), saga)
                .leaseOptions(SHORT)
                .retention(Place.TEMPORARY.expiry().orElseThrow())
                .build();
    }

    private static String receive(Place here) throws SQLException {
        String clerk = here.worker() > here.workers() ? KILLED : "" + here.worker();
        String order = here.name(clerk + "-" + here.thread() + "-" + here.attempt());
        here.sql().update("INSERT INTO received VALUES(?)", order);
        return order;
    }

    private static long number(String order) {
        return Long.parseLong(order.substring(order.lastIndexOf('-') + 1));
    }

    private static String reserve(Place here, String order) {
        here.counters().counter(order, Place.TEMPORARY).set(1);
        return order;
    }

    private static void free(Place here, String order) {
        here.counters().counter(order, Place.TEMPORARY).set(0);
    }

    private static String charge(Place here, String order) throws SQLException {
        here.sql().update("MERGE INTO payment VALUES(?)", order);
        return order;
    }

    private static void refund(Place here, String order) throws SQLException {
        here.sql().update("DELETE FROM payment WHERE customer_order = ?", order);
    }

    private static String ship(Place here, String order) throws IOException {
        if (isRefused(order)) {
            throw new IllegalStateException("the carrier knows no such address");
        }
        Files.writeString(here.file(label(order)), "to be shipped");
        return order;
    }

    private static boolean isRefused(String order) {
        return number(order) % 8 == 3;
    }

    private static void unship(Place here, String order) throws IOException {
        Files.deleteIfExists(here.file(label(order)));
    }

    private static String label(String order) {
        return order.substring(order.lastIndexOf(':') + 1);
    }

    /**
     * After all attempts: finishes or undoes the orders that nobody has continued yet, once the leases of the killed
     * clerk have expired.
     */
    @Override
    public void close() throws InterruptedException {
        if (office != null) {
            SagaRunner<String> clerk = clerk(office);
            for (int look = 0; look < LOOKS && !clerk.unfinished().isEmpty(); look++) {
                clerk.resumeAll();
                office.rest(Duration.ofMillis(20));
            }
        }
    }

    @Override
    public Verdict judge(Place here, Tally done) throws SQLException {
        List<String> received = new ArrayList<>();
        here.sql().each("SELECT customer_order FROM received", row -> received.add(row.getString(1)));
        long wrong = 0;
        long shipped = 0;
        long killed = 0;
        for (String order : received) {
            long stores = stores(here, order);
            wrong += isRight(order, stores) ? 0 : 1;
            shipped += stores == 3 ? 1 : 0;
            killed += isOfTheKilled(order) && stores % 3 != 0 ? 1 : 0;
        }
        String ofThem = killed == 0 ? "" : ", " + killed + " of them by the killed worker";
        return new Verdict(wrong, shipped, shipped + " orders completed, " + wrong + " left half-done" + ofThem);
    }

    /**
     * An order is done in all stores or in none. None is right only if the carrier refused it, or if the killed clerk
     * had only just received it.
     */
    private static boolean isRight(String order, long stores) {
        return isRefused(order) ? stores == 0 : stores == 3 || stores == 0 && isOfTheKilled(order);
    }

    private static boolean isOfTheKilled(String order) {
        return label(order).startsWith(KILLED);
    }

    /** The number of stores, of the three, in which the order is done. */
    private static long stores(Place here, String order) throws SQLException {
        long reserved = here.counters().counter(order).get();
        long paid = here.sql().number("SELECT COUNT(*) FROM payment WHERE customer_order = ?", order);
        return reserved + paid + (Files.exists(here.file(label(order))) ? 1 : 0);
    }
}
