package dev.holdfast.lock.internal;

/** A listener that records meters. Has no public members, since its subclasses are API: see {@link Listeners#replaceable}. */
public abstract class RegistryListener {

    /** Untyped, because Micrometer is optional. */
    private final Object registry;

    private volatile boolean replaceable;

    protected RegistryListener(Object registry) {
        this.registry = registry;
    }

    final void makeReplaceable() {
        replaceable = true;
    }

    final boolean isReplacedBy(Object listener) {
        return replaceable
                && listener instanceof RegistryListener other
                && !other.replaceable
                && registry.equals(other.registry);
    }
}
