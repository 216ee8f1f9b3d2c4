package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.testing.Logs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SharedThreadsTest {

    private final Logs logs = Logs.of("dev.holdfast.lock");

    @AfterEach
    void stop() {
        logs.close();
    }

    /** As Netty and Vert.x have them. */
    private static final class Worker extends Thread {

        Worker(String name, Runnable task) {
            super(task, name);
        }
    }

    @Test
    void aWaitOnAnEventLoopIsToldOnce() throws InterruptedException {
        for (int i = 0; i < 3; i++) waitOn("nioEventLoopGroup-3-" + i);
        assertThat(logs.messages())
                .singleElement()
                .asString()
                .contains("nioEventLoopGroup-3-0", "waitHere", "waitHereAsync")
                .doesNotContain("{");
    }

    @Test
    void aWaitOnAnyOtherThreadIsNot() throws InterruptedException {
        waitOn("worker");
        assertThat(logs.messages()).isEmpty();
    }

    @Test
    void aMethodWithoutAnAsynchronousVariantIsToBeCalledOnAnotherThread() throws InterruptedException {
        waitOn("nioEventLoopGroup-4-1", SharedThreadsTest::connectHere);
        assertThat(logs.messages())
                .singleElement()
                .asString()
                .contains("connectHere waits", "on a thread that may block")
                .doesNotContain("Async");
    }

    private static void connectHere(CompletableFuture<String> stage) {
        Blocking.join(stage);
    }

    /** The variant that the warning finds by its name. */
    public static CompletableFuture<String> waitHereAsync(CompletableFuture<String> stage) {
        return stage;
    }

    private static void waitOn(String name) throws InterruptedException {
        waitOn(name, SharedThreadsTest::waitHere);
    }

    private static void waitOn(String name, Consumer<CompletableFuture<String>> call) throws InterruptedException {
        CompletableFuture<String> stage = new CompletableFuture<>();
        Thread thread = new Worker(name, () -> call.accept(stage));
        thread.start();
        while (!Blocking.isWaiting(thread)) LockSupport.parkNanos(1_000_000);
        stage.complete("over");
        thread.join();
    }

    private static void waitHere(CompletableFuture<String> stage) {
        Blocking.join(stage);
    }
}
