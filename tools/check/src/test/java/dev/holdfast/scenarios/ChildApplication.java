package dev.holdfast.scenarios;

import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.ParentJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Clients in a JVM of their own, which can be paused, given another clock or put on another host. */
final class ChildApplication implements Application {

    record Request(long id, Call call) {}

    record Reply(long id, long result, String failure) {}

    final ChildJvm jvm;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<Long>> pending = new ConcurrentHashMap<>();

    ChildApplication(String uri, Map<String, String> environment, Path log) throws IOException {
        this(ChildJvm.start(log, environment, ChildJvm.SHORT_LIVED, ChildApplication.class, uri));
    }

    ChildApplication(String uri, Host host, Path log) throws IOException {
        this(ChildJvm.startUnder(host.entry(), log, Sandbox.JVM_OPTIONS, ChildApplication.class, uri));
    }

    private ChildApplication(ChildJvm jvm) {
        this.jvm = jvm;
        jvm.listen(Reply.class, this::complete, () -> {});
    }

    @Override
    public CompletableFuture<Long> submit(Call call) {
        long id = ids.incrementAndGet();
        CompletableFuture<Long> result = new CompletableFuture<>();
        pending.put(id, result);
        try {
            jvm.send(new Request(id, call));
        } catch (IOException e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    private void complete(Reply reply) {
        CompletableFuture<Long> result = pending.remove(reply.id());
        if (reply.failure() == null) result.complete(reply.result());
        else result.completeExceptionally(new IllegalStateException(reply.failure()));
    }

    @Override
    public void close() {
        jvm.close();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the reply carries the outcome
    public static void main(String[] args) throws IOException {
        ParentJvm parent = ParentJvm.connect();
        Application application = new LocalApplication(args[0]);
        while (true) {
            Request request = parent.next(Request.class);
            application
                    .submit(request.call())
                    .whenComplete((result, failure) -> parent.send(
                            failure == null
                                    ? new Reply(request.id(), result, null)
                                    : new Reply(request.id(), 0, failure.getMessage())));
        }
    }
}
