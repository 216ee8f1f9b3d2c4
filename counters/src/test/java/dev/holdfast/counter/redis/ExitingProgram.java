package dev.holdfast.counter.redis;

import dev.holdfast.counter.BufferOptions;
import dev.holdfast.counter.BufferedCounter;
import dev.holdfast.counter.Counters;
import dev.holdfast.redis.testing.ClientLibrary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Counts to 1 000 in a buffer, prints {@code counted}, and exits at the next input without closing anything. The first argument is the
 * URI. With a second one, a shutdown hook goes on counting, as a web server's does while it drains requests.
 */
final class ExitingProgram {

    private static final BufferOptions HOURLY = BufferOptions.defaults().withInterval(Duration.ofHours(1));

    private ExitingProgram() {}

    public static void main(String[] args) throws IOException {
        // With this retry timeout, only the hook's own limit can end its wait.
        Counters client = Counters.builder(
                        RedisCounterStore.over(ClientLibrary.chosen().connect(args[0])))
                .patience(Duration.ofHours(1))
                .build();
        BufferedCounter buffer = client.buffered("c", HOURLY);
        buffer.increment();
        buffer.flush();
        buffer.add(999);
        if (args.length > 1) Runtime.getRuntime().addShutdownHook(new Thread(() -> drain(client, buffer, args[0])));
        System.out.println("counted");
        System.exit(System.in.read() < 0 ? 1 : 0);
    }

    private static void drain(Counters client, BufferedCounter buffer, String uri) {
        awaitFlush(buffer);
        Counters withoutHook =
                Counters.on(RedisCounterStore.over(ClientLibrary.chosen().connect(uri)));
        for (BufferedCounter each : List.of(buffer, client.buffered("c", HOURLY), withoutHook.buffered("c", HOURLY))) {
            each.add(10);
            awaitFlush(each);
        }
    }

    private static void awaitFlush(BufferedCounter buffer) {
        for (int i = 0; i < 10_000 && buffer.pending() > 0; i++) LockSupport.parkNanos(1_000_000);
    }
}
