package dev.holdfast.spring.boot;

import dev.holdfast.Holdfast;

/**
 * Changes the settings of the auto-configured client before it is created: declare a bean of this type. Beans of the
 * types {@link dev.holdfast.lock.LockListener}, {@link dev.holdfast.counter.CounterListener} and {@link
 * dev.holdfast.lock.LockTracer} are used without one.
 *
 * <p>If a customizer adds {@code LockMeters} or {@code CounterMeters}, they replace the starter's meters on the same registry.
 */
@FunctionalInterface
public interface HoldfastCustomizer {

    /**
     * Changes the settings, after the properties were applied. Those of the connection, such as {@code connectTimeout} and {@code
     * credentials}, need {@code holdfast.uri}: with the application's Redis client they fail startup.
     *
     * @param builder the settings of the client
     */
    void customize(Holdfast.Builder builder);
}
