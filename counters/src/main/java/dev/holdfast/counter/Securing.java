package dev.holdfast.counter;

import dev.holdfast.counter.access.StepsAccess;
import dev.holdfast.counter.spi.Steps;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.lock.spi.Copies;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Waits after a change of one counter until it has the copies that the handle's options require. */
record Securing(String name, Durability wanted, CounterEngine engine) {

    /** Null if the options require no copies. */
    static @Nullable Securing of(String name, CounterOptions options, CounterEngine engine) {
        Durability wanted = options.durability().orElse(null);
        if (wanted == null) return null;
        engine.store.mustOffer(wanted.copies());
        return new Securing(name, wanted, engine);
    }

    /** Completes when all changes until now have their copies. They are made, so every failure is a {@link DurabilityException}. */
    CompletionStage<Void> copied() {
        return StepsAccess.finishing(
                        engine.steps,
                        "counter \"" + name + '"',
                        () -> engine.store.secure(name, wanted.copies(), wanted.timeout()))
                .exceptionally(failure -> {
                    DurabilityException unconfirmed = DurabilityException.ofChange(name, wanted, new Copies(0, false));
                    unconfirmed.addSuppressed(Steps.cause(failure));
                    throw unconfirmed;
                })
                .thenAccept(reached -> {
                    if (!reached.suffice(wanted.copies())) throw DurabilityException.ofChange(name, wanted, reached);
                });
    }

    /** The result of a change, once it has its copies. */
    <T> CompletionStage<T> after(CompletionStage<T> change) {
        return change.thenCompose(result -> copied().thenApply(copies -> result));
    }
}
