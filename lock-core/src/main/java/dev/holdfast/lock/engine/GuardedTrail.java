package dev.holdfast.lock.engine;

import dev.holdfast.lock.LockListener.Arrival;
import dev.holdfast.lock.LockListener.Refusal;
import dev.holdfast.lock.LockTracer;
import dev.holdfast.lock.LockTracer.Trail;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.AsyncLog;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Shields the engine from a tracer: its exceptions are logged and dropped. */
record GuardedTrail(Trail trail, String traceId) implements Trail {

    private static final System.Logger LOG = AsyncLog.of(GuardedTrail.class.getName());

    @SuppressWarnings("ReferenceEquality") // NONE is a sentinel object.
    static Trail begin(LockTracer tracer, Subject subject) {
        try {
            Trail trail = tracer.begin(subject);
            return trail == Trail.NONE ? trail : new GuardedTrail(trail, traceId(trail));
        } catch (Throwable e) {
            logFailure(e);
            return Trail.NONE;
        }
    }

    /** Never null. A failure here is caught separately, so that the trace still receives its events. */
    private static String traceId(Trail trail) {
        try {
            return Objects.requireNonNullElse(trail.traceId(), "");
        } catch (Throwable e) {
            logFailure(e);
            return "";
        }
    }

    private static void logFailure(Throwable failure) {
        LOG.log(Level.WARNING, "a lock tracer failed", failure);
    }

    private void tell(Consumer<Trail> event) {
        try {
            event.accept(trail);
        } catch (Throwable e) {
            logFailure(e);
        }
    }

    @Override
    public void acquired(Arrival arrival, OptionalLong token) {
        tell(each -> each.acquired(arrival, token));
    }

    @Override
    public void refused(Refusal refusal) {
        tell(each -> each.refused(refusal));
    }

    @Override
    public void failed(Throwable failure) {
        tell(each -> each.failed(failure));
    }

    @Override
    public void released(ReleaseOutcome outcome) {
        tell(each -> each.released(outcome));
    }

    @Override
    public void lost(LossCause cause) {
        tell(each -> each.lost(cause));
    }
}
