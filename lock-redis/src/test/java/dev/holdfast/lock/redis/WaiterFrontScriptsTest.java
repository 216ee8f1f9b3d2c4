package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.SlowPolling;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Subscription;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for the front of a queue that depend on time, which {@link StoresAgreeTest} cannot compare. */
@Tag("long")
class WaiterFrontScriptsTest extends ScriptsOnServer {

    private static final String ASKED = "holdfast:{the %7B%25%7D lock}:asked";

    private final List<OwnerId> front = IntStream.range(0, SlowPolling.FRONT)
            .mapToObj(i -> owner("front" + i, 1))
            .toList();

    private boolean pollsSlowly(OwnerId owner) {
        return SlowPolling.isAllowedBy(busy(uncounted.acquire(NAME, owner, LEASE, true)));
    }

    private void queueBehindTheFront(OwnerId owner) {
        granted(uncounted.acquire(NAME, a, LEASE, true));
        for (OwnerId each : front) assertThat(pollsSlowly(each)).isFalse();
        assertThat(pollsSlowly(owner)).isTrue();
    }

    @Test
    void aPollFromFarBackRemovesSilentWaitersFromTheHead() {
        queueBehindTheFront(b);
        for (OwnerId each : front.subList(0, 3)) server.command("HINCRBY", ASKED, each.text(), "-6001");
        assertThat(pollsSlowly(b)).isFalse();
        assertThat(server.command("ZRANGE", QUEUE, "0", "0"))
                .isEqualTo(front.get(3).text());
        assertThat(server.command("GET", LOCK)).isEqualTo(a.text());
    }

    /** An arrival in the future stands for one in the last 50 ms, however slow the test is. */
    @ParameterizedTest
    @CsvSource({"-60000000, PT1S", "60000000, PT0.05S"})
    void theWaiterThatReachesTheFrontIsToldWhenToPoll(String shiftMicros, String within) throws InterruptedException {
        queueBehindTheFront(b);
        for (OwnerId each : front) server.command("ZINCRBY", QUEUE, shiftMicros, each.text());
        server.command("ZINCRBY", QUEUE, shiftMicros, b.text());
        BlockingQueue<String> notified = new LinkedBlockingQueue<>();
        Subscription subscription = store.subscribe(b.client(), listener(b.client(), notified));
        try {
            join(uncounted.leave(NAME, front.get(4)));
            assertThat(notified.poll(30, TimeUnit.SECONDS))
                    .isEqualTo("b is next for " + NAME + " with " + b.text() + " after " + within);
        } finally {
            subscription.close();
        }
    }
}
