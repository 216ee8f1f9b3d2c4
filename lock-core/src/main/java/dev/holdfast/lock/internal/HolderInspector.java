package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.Standing;
import java.util.concurrent.CompletionStage;

/** A store's inspector that can read the holders of a name without its queue, as an observer of an election does every second. */
public interface HolderInspector {

    /** As {@link dev.holdfast.lock.spi.LeaseInspector#inspect}, but the waiters may be missing. */
    CompletionStage<Standing> inspectHolders(Kind kind, String name);
}
