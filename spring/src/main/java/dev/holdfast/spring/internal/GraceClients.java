package dev.holdfast.spring.internal;

import dev.holdfast.Holdfast;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The clients that the starter has given a positive grace period. A {@link Holdfast} does not expose its settings. Thread-safe. */
public final class GraceClients {

    private static final List<WeakReference<Holdfast>> CLIENTS = new CopyOnWriteArrayList<>();

    private GraceClients() {}

    /** Records a client, without keeping it from being collected. */
    public static void add(Holdfast client) {
        CLIENTS.removeIf(each -> each.refersTo(null));
        CLIENTS.add(new WeakReference<>(client));
    }

    /** {@return whether this client was added} */
    public static boolean contains(Holdfast client) {
        return CLIENTS.stream().anyMatch(each -> each.refersTo(client));
    }
}
