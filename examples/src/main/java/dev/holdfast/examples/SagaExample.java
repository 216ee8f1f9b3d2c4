package dev.holdfast.examples;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.Codec;
import dev.holdfast.saga.Saga;
import dev.holdfast.saga.SagaRunner;
import java.io.PrintStream;

/**
 * A trip of three bookings. The hotel is full, so the flight is cancelled again. The failed step is compensated too,
 * because a call that fails may still have taken effect. If the JVM crashed in between, another JVM would continue where
 * it stopped. The only argument is the address of Redis.
 */
public final class SagaExample {

    private SagaExample() {}

    public static void main(String[] args) throws InterruptedException {
        run(args.length == 0 ? "redis://localhost:6379" : args[0], System.out);
    }

    static void run(String redis, PrintStream out) throws InterruptedException {
        Saga<String> trip = Saga.named("trip", Codec.text())
                .step(
                        "flight",
                        (bookings, call) -> bookings + "flight ",
                        (bookings, call) -> out.println("flight cancelled"))
                .step("hotel", (bookings, call) -> fullyBooked(), (bookings, call) -> out.println("hotel cancelled"))
                .step("car", (bookings, call) -> bookings + "car ", (bookings, call) -> out.println("car cancelled"))
                .build();
        try (Holdfast holdfast = Holdfast.connect(redis)) {
            SagaRunner<String> trips = SagaRunner.on(holdfast.locks(), holdfast.counters(), trip);
            out.println(trips.run("trip-42", "").getClass().getSimpleName());
        }
    }

    private static String fullyBooked() {
        throw new IllegalStateException("the hotel is full");
    }
}
