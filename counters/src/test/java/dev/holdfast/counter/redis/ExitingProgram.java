package dev.holdfast.counter.redis;

import dev.holdfast.counter.BufferOptions;
import dev.holdfast.counter.BufferedCounter;
import dev.holdfast.counter.Counters;
import dev.holdfast.redis.testing.ClientLibrary;
import java.io.IOException;
import java.time.Duration;

/** Counts to 1 000 in a buffer, prints {@code counted}, and exits at the next input without closing anything. The argument is the URI. */
final class ExitingProgram {

    private ExitingProgram() {}

    public static void main(String[] args) throws IOException {
        // With this retry timeout, only the hook's own limit can end its wait.
        Counters client = Counters.builder(
                        RedisCounterStore.over(ClientLibrary.chosen().connect(args[0])))
                .patience(Duration.ofHours(1))
                .build();
        BufferedCounter buffer = client.buffered("c", BufferOptions.defaults().withInterval(Duration.ofHours(1)));
        buffer.increment();
        buffer.flush();
        buffer.add(999);
        System.out.println("counted");
        System.exit(System.in.read() < 0 ? 1 : 0);
    }
}
