package dev.holdfast.lock.internal;

import java.util.function.Predicate;

/**
 * A subscriber that can say whether it holds leases. A transport runs the checks that protect leases only while a subscriber
 * holds one.
 *
 * <p>The listeners of a subscription implement this interface besides their own. A wrapper that hides it costs commands, but
 * no safety: an unknown subscriber counts as holding every name.
 */
@FunctionalInterface
public interface LeaseHolder {

    /** A subscriber that never holds a lease. */
    LeaseHolder NONE = names -> false;

    /** {@return whether a lease is held on a name that matches} Does not block. */
    boolean holds(Predicate<String> names);

    /** {@return what a listener of a subscription holds} */
    static LeaseHolder of(Object listener) {
        return listener instanceof LeaseHolder holder ? holder : names -> true;
    }

    /** {@return the callback for a restored subscription, which also says what this subscriber holds} */
    default Runnable onResumed(Runnable callback) {
        record Resumed(LeaseHolder holder, Runnable callback) implements Runnable, LeaseHolder {

            @Override
            public void run() {
                callback.run();
            }

            @Override
            public boolean holds(Predicate<String> names) {
                return holder.holds(names);
            }
        }
        return new Resumed(this, callback);
    }
}
