package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.testing.HoldfastExtension;
import dev.holdfast.testing.TestServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** An application that ends, as in a deployment, while guarded methods still run: the next instance waits for them. */
@ExtendWith(HoldfastExtension.class)
class EndOfApplicationTest {

    /** What a test and the method that it watches tell each other. */
    static final class Work {
        final CountDownLatch started = new CountDownLatch(1);
        final CountDownLatch mayEnd = new CountDownLatch(1);
        final Sinks.One<String> answer = Sinks.one();
    }

    static class Job {

        @Locked("job")
        public void run(Work work, Job proxy) throws InterruptedException {
            work.started.countDown();
            work.mayEnd.await();
            proxy.nested();
        }

        @Locked("nested")
        public void nested() {}

        @Locked("job")
        public Mono<String> ask(Work work) {
            work.started.countDown();
            return work.answer.asMono();
        }
    }

    private static boolean isFree(Holdfast other) {
        return other.lock("job")
                .tryAcquire()
                .map(lease -> lease.release() != null)
                .orElse(false);
    }

    @Test
    void aMethodOnAThreadOfItsOwnKeepsItsLockUntilItEnds(Holdfast holdfast, TestServer server) throws Exception {
        Holdfast next = server.anotherProcess();
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            AnnotationConfigApplicationContext context = Beans.with(() -> holdfast, Job.class);
            Job job = context.getBean(Job.class);
            Work work = new Work();
            CompletableFuture<Void> run = CompletableFuture.runAsync(() -> {
                try {
                    job.run(work, job);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            work.started.await();
            context.close();
            assertThat(logs.messages())
                    .singleElement()
                    .asString()
                    .contains("Job.run on thread", "still runs", "It keeps lock 'job' until it ends");
            assertThat(isFree(next)).isFalse();
            assertThatThrownBy(job::nested).hasMessageContaining("the application ends");
            work.mayEnd.countDown();
            run.get();
            assertThat(isFree(next)).isTrue();
            Awaitility.await()
                    .untilAsserted(
                            () -> assertThatThrownBy(() -> holdfast.lock("a").acquire())
                                    .hasMessageContaining("closed"));
        }
    }

    @Test
    void aReactiveResultKeepsItsLockUntilItCompletes(Holdfast holdfast, TestServer server) throws Exception {
        Holdfast next = server.anotherProcess();
        AnnotationConfigApplicationContext context = Beans.with(() -> holdfast, Job.class);
        Work work = new Work();
        CompletableFuture<String> answer = context.getBean(Job.class).ask(work).toFuture();
        work.started.await();
        context.close();
        assertThat(isFree(next)).isFalse();
        work.answer.tryEmitValue("done");
        assertThat(answer.get()).isEqualTo("done");
        Awaitility.await().until(() -> isFree(next));
    }
}
