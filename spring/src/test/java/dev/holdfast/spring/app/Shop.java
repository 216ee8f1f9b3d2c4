package dev.holdfast.spring.app;

import dev.holdfast.spring.Locked;
import dev.holdfast.spring.OnBusy;
import dev.holdfast.spring.Permits;
import dev.holdfast.spring.RunOnce;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * An application as its users write it: no word about Holdfast but the annotations, and crowded with what real ones have.
 * {@link Mvc} and {@link WebFlux} add the web layer.
 */
@SpringBootApplication(proxyBeanMethods = false)
@EnableScheduling
@EnableAsync
@EnableRetry(order = 0)
public class Shop implements Consumer<Runnable> {

    /** Runs of the job in all instances of this process. */
    static final AtomicInteger REPORTS = new AtomicInteger();

    static final AtomicInteger STARTED = new AtomicInteger();

    @Scheduled(fixedDelay = 20)
    public void tick() {
        STARTED.incrementAndGet();
    }

    @Scheduled(fixedDelay = 20)
    @RunOnce(value = "report", atLeast = "1h")
    public void report() {
        REPORTS.incrementAndGet();
    }

    @Locked("order:#{#id}")
    public void pay(long id, CountDownLatch paying, CountDownLatch paid) throws InterruptedException {
        paying.countDown();
        paid.await();
    }

    @Locked(value = "order:#{#id}", onBusy = OnBusy.SKIP)
    public String payIfFree(long id) {
        return "paid";
    }

    @Permits(name = "gateway", limit = 1, policy = Permits.Policy.REJECT)
    public String charge(java.util.function.Supplier<String> work) {
        return work.get();
    }

    @Async
    @Locked("shipping")
    public CompletableFuture<String> ship(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("shipped");
    }

    @Override
    @Locked(value = "alone", onBusy = OnBusy.THROW)
    public void accept(Runnable work) {
        work.run();
    }
}
