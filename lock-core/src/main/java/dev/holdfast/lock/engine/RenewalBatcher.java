package dev.holdfast.lock.engine;

import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.LeaseStore.Renewal;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the renewals whose timers fire at the same moment, and sends them as one batch. Each renewal gets its own
 * answer.
 */
final class RenewalBatcher {

    /** Whether the lease is still held, or why that is not known. */
    interface Answer extends BiConsumer<@Nullable Boolean, @Nullable Throwable> {}

    private record Asked(Renewal renewal, Answer answer) {}

    private final LeaseStore store;
    private final Queue<Asked> asked = new ConcurrentLinkedQueue<>();

    RenewalBatcher(LeaseStore store) {
        this.store = store;
    }

    /** Adds a renewal to the next batch. That is sent when the next timers have fired, or after a reconnect. */
    void add(Renewal renewal, Answer answer) {
        asked.add(new Asked(renewal, answer));
    }

    /** Sends the batch. Does not throw. */
    void send() {
        List<Renewal> renewals = new ArrayList<>();
        List<Answer> answers = new ArrayList<>();
        for (Asked next = asked.poll(); next != null; next = asked.poll()) {
            renewals.add(next.renewal);
            answers.add(next.answer);
        }
        if (renewals.isEmpty()) return;
        List<CompletionStage<Boolean>> stages = ask(renewals);
        for (int i = 0; i < stages.size(); i++) stages.get(i).whenComplete(answers.get(i));
    }

    private List<CompletionStage<Boolean>> ask(List<Renewal> renewals) {
        try {
            return store.renewAll(renewals);
        } catch (Throwable e) {
            return renewals.stream()
                    .<CompletionStage<Boolean>>map(renewal -> CompletableFuture.failedFuture(e))
                    .toList();
        }
    }
}
