package dev.holdfast.scenarios;

import dev.holdfast.lock.testing.Callers;
import dev.holdfast.scenarios.Scenario.Connection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Clients in this JVM. */
final class LocalApplication implements Application {

    private final String uri;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();
    private final Map<String, ExecutorService> threads = new ConcurrentHashMap<>();
    private CompletableFuture<?> shutdown;

    LocalApplication(String uri) {
        this.uri = uri;
    }

    @Override
    public CompletableFuture<Long> submit(Call call) {
        return CompletableFuture.supplyAsync(
                () -> execute(call),
                threads.computeIfAbsent(call.name(), name -> Executors.newSingleThreadExecutor(Callers.THREADS)));
    }

    private long execute(Call call) {
        Client client = clients.computeIfAbsent(
                call.group() + "/" + call.connection(),
                key -> call.connection() == Connection.PEER ? new PeerClient(uri) : HoldfastClient.connect(call, uri));
        try {
            return client.execute(call);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Closes all clients in the background, while the application's threads keep running. */
    void beginShutdown() {
        shutdown = CompletableFuture.allOf(clients.values().stream()
                .map(client -> CompletableFuture.runAsync(client::close, task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        threads.values().forEach(ExecutorService::shutdownNow);
        if (shutdown == null) beginShutdown();
        // The verdict is in, and a library may fail to close cleanly under a lasting fault.
        shutdown.orTimeout(30, TimeUnit.SECONDS).exceptionally(failure -> null).join();
    }
}
