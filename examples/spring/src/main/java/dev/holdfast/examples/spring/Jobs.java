package dev.holdfast.examples.spring;

import dev.holdfast.spring.RunOnce;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** What every instance of the demo does by the clock. */
@Component
@Profile("!production")
public class Jobs {

    private final Orders orders;
    private final Journal journal;
    private final int count;

    Jobs(Orders orders, Journal journal, @Value("${shop.orders}") int count) {
        this.orders = orders;
        this.journal = journal;
        this.count = count;
    }

    /** Goes through all orders, each instance in another order. */
    @Scheduled(fixedDelay = 500)
    public void payOrders() {
        List<Integer> ids =
                new ArrayList<>(IntStream.rangeClosed(1, count).boxed().toList());
        Collections.shuffle(ids, ThreadLocalRandom.current());
        ids.forEach(orders::pay);
    }

    /** Starts on every instance each second, and runs on one. */
    @Scheduled(cron = "* * * * * *")
    @RunOnce(value = "report", atLeast = "700ms")
    public void report() {
        journal.did("reports written", "wrote the report");
    }
}
